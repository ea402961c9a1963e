package io.matriarch.engine.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of a member's health probes.
 *
 * @param failed the probes that have had no response for {@code primary_health.timeout}
 * @param slow a probe is taking, or last took, half of that time or longer
 * @param stalled a probe has had no response for a second or longer
 */
public record Health(List<HealthProbe> failed, boolean slow, boolean stalled) {
    /** All probes pass, or none runs. */
    public static final Health GOOD = new Health(List.of(), false, false);

    public Health {
        failed = List.copyOf(failed);
    }

    /** At least one probe has failed. */
    public boolean isHung() {
        return !failed.isEmpty();
    }

    /** The failed probes, as a part of a sentence. */
    public String symptoms() {
        return failed.stream().map(HealthProbe::symptom).collect(Collectors.joining(", and "));
    }
}
