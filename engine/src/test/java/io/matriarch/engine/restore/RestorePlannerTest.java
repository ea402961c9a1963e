package io.matriarch.engine.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Member a leads, and b is its synchronous standby. */
class RestorePlannerTest {
    private final Situations cluster =
            Situations.member().ledBy("a").publishing("a", Role.PRIMARY, 1).published("a", 0, "b");

    private RestorePlanner planner() {
        return new RestorePlanner(
                cluster.streaming("b", 1).streaming("c", 1).now().cluster(),
                Map.of("a", Optional.empty(), "b", Optional.empty(), "c", Optional.empty()),
                List.of());
    }

    @Test
    void prefersAnAsynchronousStandby() {
        assertThat(planner().candidates()).containsExactly("c", "b", "a");
    }

    @Test
    void prefersTheLeadersSite() {
        cluster.inSite("east", "a", "b").inSite("west", "c");

        assertThat(planner().candidates()).containsExactly("b", "c", "a");
    }

    @Test
    void prefersAMemberThatMayLeadToOneThatStreams() {
        cluster.publishing("c", Map.of("nofailover", true));
        cluster.publishing("b", Map.of("nostream", true));

        assertThat(planner().candidates()).containsExactly("a", "b", "c");
    }

    /** The shutdown checkpoint is not archived, so the cutover would stop the primary in vain. */
    @Test
    void doesNotPromoteOnAStandbyThatReadsOnlyTheArchive() {
        cluster.publishing("c", Map.of("nostream", true));
        RestoreTarget end = RestoreTarget.of(RestoreTarget.Kind.END, "");

        assertThat(planner().candidates()).containsExactly("b", "a", "c");
        assertThatThrownBy(() -> planner().recover("id", "c", end, true))
                .hasMessageContaining("c does not stream");
    }
}
