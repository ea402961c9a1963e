package io.matriarch.engine.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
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

    private static final RestoreTarget END = RestoreTarget.of(RestoreTarget.Kind.END, "");

    private static Optional<RestoreState> stateOf(RestoreOrder order) {
        return Optional.of(RestoreState.following(Optional.empty(), order));
    }

    private ClusterView running(RestoreOrder order) {
        ClusterView v = cluster.now().cluster();
        return new ClusterView(
                v.initialize(),
                Optional.of(order.begin().applyTo(Map.of())),
                v.configVersion(),
                v.leader(),
                v.members(),
                v.failover(),
                v.failoverVersion(),
                v.sync(),
                v.syncVersion(),
                v.history(),
                v.status(),
                v.failsafe(),
                v.snapshot());
    }

    @Test
    void schedulesATestOnlyOnAStandbyAndLastOnTheSynchronousOne() {
        cluster.inSite("east", "a", "b")
                .inSite("west", "c")
                .publishing("c", Map.of("nofailover", true));
        assertThat(planner().testCandidates()).containsExactly("c", "b");
    }

    @Test
    void schedulesNoTestOnAPrimaryWhoseStandbysAreDown() {
        cluster.key("a", "a", "id-a", Optional.of(SampleTerms.term(3, "a")))
                .withoutKey("b")
                .withoutKey("c");
        assertThat(
                        new RestorePlanner(
                                        cluster.now().cluster(),
                                        Map.of("a", Optional.empty()),
                                        List.of())
                                .testCandidates())
                .isEmpty();
    }

    @Test
    void aTestDoesNotEndTheOperatorsRestore() {
        RestoreOrder test = planner().test("test", "b", END);
        RestoreOrder real = planner().recover("real", "c", END, false);
        Map<String, Optional<RestoreState>> both =
                Map.of("a", Optional.empty(), "b", stateOf(test), "c", stateOf(real));

        assertThatThrownBy(new RestorePlanner(planner().view(), both, List.of())::endTest)
                .as("after the DCS has lost the run")
                .hasMessageContaining("another restore is in use");
        assertThatThrownBy(new RestorePlanner(running(real), both, List.of())::endTest)
                .hasMessageContaining("another restore is in use");
        assertThat(new RestorePlanner(running(test), both, List.of()).endTest().members())
                .containsExactly("b", "a");
    }

    @Test
    void aTestEndsWithoutItsLostMember() {
        RestoreOrder test = planner().test("test", "c", END);
        cluster.withoutKey("c");
        RestoreOrder end =
                new RestorePlanner(
                                running(test),
                                Map.of("a", Optional.empty(), "b", Optional.empty()),
                                List.of())
                        .endTest();

        assertThat(end.members()).containsExactly("a", "b");
        assertThat(RestoreOrder.testIn(end.begin().run().orElseThrow()))
                .map(RestoreOrder::goal)
                .contains(RestoreOrder.Goal.REMOVE);
    }
}
