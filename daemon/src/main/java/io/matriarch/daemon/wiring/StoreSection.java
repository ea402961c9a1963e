package io.matriarch.daemon.wiring;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's section that is in force. A reload hands what changed to the backend and says what
 * holds now; what waits for a restart is said at each reload until then, or until it is taken back.
 */
final class StoreSection {
    private static final Logger LOG = LoggerFactory.getLogger(StoreSection.class);

    private final BiFunction<Section, Section, Set<String>> backend;
    private Section inForce;

    /**
     * @param backend its {@link io.matriarch.spi.Dcs#reload}
     * @param opened the section that it was opened with
     */
    StoreSection(BiFunction<Section, Section, Set<String>> backend, Section opened) {
        this.backend = backend;
        this.inForce = opened;
    }

    /** Never throws for what the operator wrote: that is said, and the store goes on as it was. */
    synchronized void reload(Section wanted) {
        if (!wanted.name().equals(inForce.name())) {
            LOG.warn(
                    "the DCS cannot be changed from {} to {} without restarting the daemon",
                    inForce.name(),
                    wanted.name());
            return;
        }
        if (wanted.equals(inForce)) {
            return;
        }
        try {
            apply(wanted);
        } catch (DcsException e) {
            LOG.error(
                    "could not reload the DCS settings, keeping the old ones: {}", e.getMessage());
        } catch (RuntimeException e) {
            // A defect of a plug-in must not keep the rest of the file from being applied.
            LOG.error(
                    "could not reload the DCS settings, keeping the old ones: unexpected error in"
                            + " the DCS backend",
                    e);
        }
    }

    private void apply(Section wanted) {
        Set<String> waiting = backend.apply(inForce, wanted);
        Set<String> applied = new TreeSet<>(wanted.differences(inForce));
        applied.removeAll(waiting);
        inForce = inForce.with(applied, wanted);
        if (!applied.isEmpty()) {
            LOG.info("applied the change of {}", named(applied));
        }
        if (!waiting.isEmpty()) {
            LOG.warn("the change of {} requires a restart of the daemon", named(waiting));
        }
    }

    /** Without values: they may be secrets. */
    private String named(Set<String> keys) {
        return keys.stream()
                .sorted()
                .map(key -> inForce.name() + "." + key)
                .collect(Collectors.joining(", "));
    }
}
