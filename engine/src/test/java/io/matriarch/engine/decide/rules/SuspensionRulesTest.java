package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.EveryRuleTest.row;
import static io.matriarch.engine.decide.rules.Situations.NOW;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Suspension;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** When a primary is suspended, resumed or killed. */
class SuspensionRulesTest {
    private static final Duration EXPIRING = Duration.ofSeconds(25);

    private static Situations leader() {
        return Situations.member().configured("short_ttl", 10).knowing(term(3, "a"));
    }

    private static Situations expiring() {
        return leader().primary().ledBy("a").leaseProvenBefore(EXPIRING).storeDown();
    }

    /** It was suspended 5 s ago, and is killed in this many seconds. */
    private static Situations suspended(int secondsLeft) {
        return leader().local(Situations.mute(MemberState.SUSPENDED, Role.PRIMARY))
                .remembering(memory(false, secondsLeft));
    }

    private static Memory memory(boolean pending, int secondsLeft) {
        Suspension suspension =
                new Suspension(
                        NOW - Duration.ofSeconds(5).toNanos(),
                        pending,
                        NOW + Duration.ofSeconds(secondsLeft).toNanos(),
                        Optional.empty());
        return Memory.START.withGrace(Memory.START.grace().withSuspension(suspension));
    }

    private static Situations withNewLease() {
        return suspended(1).ledBy("a").leaseFound().readBefore(Duration.ZERO);
    }

    private static ElectionReport report(String id, boolean mayWrite, boolean leaseOverdue) {
        return new ElectionReport(
                id,
                Optional.empty(),
                Optional.empty(),
                true,
                mayWrite,
                false,
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                leaseOverdue);
    }

    // spotless:off
    static Stream<Arguments> rows() {
        return Stream.of(
                row(101, "a short lease suspends the primary", expiring(), Effect.Suspend.class),
                row(101, "a long lease stops it", expiring().configured("short_ttl", 30), Effect.Fence.class),
                row(101, "so does a member that cannot be rewound", expiring().withoutRewind(), Effect.Fence.class),
                row(101, "and one that is shutting down", expiring().ordered(new Order.Shutdown()), Effect.Fence.class),
                row(101, "with a virtual address, the standbys must respond", expiring().withVirtualIp().server("b", ServerState.STANDBY), Effect.Suspend.class),
                row(101, "an isolated primary closes its sessions while it has the address",
                        expiring().withVirtualIp().server("b", ServerState.UNKNOWN).server("c", ServerState.UNKNOWN), Effect.Fence.class),
                row(92, "a late refusal does not stop it", leader().primary().leaseRefused().remembering(memory(true, 1)), Effect.Suspend.class),
                row(92, "nor does a slow observation", leader().primary().remembering(memory(true, 0)).reporting("b", 1000), Effect.Suspend.class),
                row(97, "it waits for the DCS", suspended(1).storeDown(), Effect.Suspend.class),
                row(97, "a majority extends the wait", suspended(0).storeDown().reporting("b", 1000), Effect.Suspend.class),
                row(97, "also by its standbys", suspended(0).storeDown().server("b", ServerState.STANDBY), Effect.Suspend.class),
                row(91, "without a majority it ends", suspended(0).storeDown(), Effect.Fence.class),
                row(91, "another member has the lease", suspended(1).ledBy("b"), Effect.Fence.class),
                row(91, "another member has had it", suspended(1).knowing(term(4, "b")), Effect.Fence.class),
                row(91, "the history shows a promotion", suspended(1).clusterTimeline(2), Effect.Fence.class),
                row(91, "/sync names another leader", suspended(1).configured("synchronous_mode", true).published("b", 0), Effect.Fence.class),
                row(91, "a member may write", suspended(1).reporting("b", report("id-b", true, false)), Effect.Fence.class),
                row(91, "a server is a primary", suspended(1).storeDown().server("b", ServerState.PRIMARY), Effect.Fence.class),
                row(91, "the others stop waiting", suspended(1).storeDown().reporting("b", report("id-b", false, true)), Effect.Fence.class),
                row(94, "the key names it", suspended(1).ledBy("a"), Effect.Suspend.class),
                row(95, "the lease is free", suspended(1), Effect.Suspend.class),
                row(95, "also in maintenance mode", suspended(1).paused(), Effect.Suspend.class),
                row(96, "all members respond in failsafe mode",
                        suspended(1).failsafe("a", "b", "c").formerlyLedBy("a").storeDown().reporting("b", 1000).reporting("c", 1000), Effect.Suspend.class),
                row(93, "a new lease needs the responses of all", withNewLease().reporting("b", 1000), Effect.Probe.class),
                row(93, "with them it resumes", withNewLease().reporting("b", 1000).reporting("c", 1000), Effect.Resume.class),
                row(93, "also during a request to the DCS", withNewLease().awaitingDcs().reporting("b", 1000).reporting("c", 1000), Effect.Resume.class),
                row(94, "a lease from before the suspension is not enough", suspended(1).ledBy("a").leaseProvenBefore(Duration.ofSeconds(6)), Effect.Suspend.class),
                row(93, "a silent member may have led", withNewLease().reporting("b", 1000).silentPeer("c"), Void.class),
                row(93, "so may one with new data", withNewLease().reporting("b", 1000).reporting("c", report("new", false, false)), Void.class),
                row(93, "/sync proves nothing after a change of the configuration",
                        withNewLease().configured("synchronous_mode", true).published("a", 0, "b").reporting("b", 1000).silentPeer("c"), Void.class));
    }
    // spotless:on

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("rows")
    void leadsToItsRule(int rule, String why, Situations situation, Class<?> effect) {
        EveryRuleTest.assertLeads(rule, situation, effect);
    }

    /** The reads can still succeed. */
    @Test
    void aPrimaryWithAVirtualAddressAsksItsStandbysWhenItsLeaseIsLate() {
        Situations primary = leader().primary().ledBy("a").withVirtualIp();
        assertThat(VirtualIpSuspension.askStandbys(primary.leaseProvenBefore(Duration.ZERO).now()))
                .isEmpty();

        primary.leaseProvenBefore(Duration.ofSeconds(15));
        assertThat(VirtualIpSuspension.askStandbys(primary.now()))
                .contains(new Effect.ProbeServers(Set.of("b", "c")));
        assertThat(VirtualIpSuspension.askStandbys(primary.server("b", ServerState.STANDBY).now()))
                .isEmpty();
    }

    @Test
    void theLogSaysWhyAPrimaryIsNotSuspendedOrSuspendedLate() {
        assertThat(expiring().withVirtualIp().decide().message()).contains("virtual IP address");
        assertThat(expiring().leaseProvenBefore(Duration.ofSeconds(40)).decide().message())
                .contains("the daemon was paused: it acts 16 s late");
    }

    @Test
    void theElectionLearnsThatTheLeaderIsSuspendedAndCannotWrite() {
        ElectionReport report = ElectionReports.of(suspended(1).storeDown().now());

        assertThat(report.suspended()).isTrue();
        assertThat(report.recovering()).isTrue();
        assertThat(report.mayWrite()).isFalse();
    }

    @Test
    void beforeItsDeadlineASuspendedLeaderMayStillWrite() {
        assertThat(ElectionReports.of(suspended(1).leaseProvenBefore(EXPIRING).now()).mayWrite())
                .isTrue();
    }
}
