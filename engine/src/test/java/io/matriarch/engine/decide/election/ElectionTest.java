package io.matriarch.engine.decide.election;

import static io.matriarch.engine.decide.election.Contenders.patroni;
import static io.matriarch.engine.decide.election.Contenders.primary;
import static io.matriarch.engine.decide.election.Contenders.standby;
import static io.matriarch.engine.decide.election.Contenders.stopped;
import static io.matriarch.engine.decide.election.Contenders.unreachable;
import static io.matriarch.engine.decide.election.Contenders.withOtherData;
import static io.matriarch.engine.decide.election.Contenders.withPriority;
import static io.matriarch.engine.model.SampleTerms.branch;
import static io.matriarch.engine.model.SampleTerms.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.decide.election.Verdict.Preference;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ArchiveNeed;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** One table for each stage of the election. Member a runs the election. */
class ElectionTest {
    private static final long MAXIMUM_LAG = 500;
    private static final Branch SECOND = branch(2, 1, 1000);
    private static final Contender A = standby("a", 1000);
    private static final Contender EQUAL = standby("b", 1000);
    private static final Contender BEHIND = standby("b", 900);
    private static final Contender AHEAD = standby("b", 1100);
    private static final Contender NOFAILOVER_AHEAD = withPriority(AHEAD, 0);
    private static final Verdict LEAD = new Verdict.Lead(Optional.empty());

    static Stream<Arguments> otherPrimary() {
        Verdict blocked = new Verdict.Blocked(new Obstacle.OtherPrimary("b"));
        return Stream.of(
                arguments("b runs a primary", of(A, primary("b")), blocked),
                arguments(
                        "even in a manual failover",
                        of(A, primary("b")).request(null, "a"),
                        blocked),
                arguments("b is stopped", of(A, stopped("b")), LEAD));
    }

    static Stream<Arguments> crashHandover() {
        Verdict blocked =
                new Verdict.Blocked(
                        new Obstacle.BelowFinalPosition("c", new Lsn(1100), new Lsn(1000)));
        SyncState listed = new SyncState(Optional.of("c"), List.of("a"), 0);
        return Stream.of(
                arguments(
                        "the successor has all WAL",
                        of(A, EQUAL).handedOver("a", 1000, true),
                        LEAD),
                arguments(
                        "the successor ranks first",
                        of(A, EQUAL).handedOver("b", 1000, true),
                        new Verdict.Defer(EQUAL, Preference.SUCCESSOR, Optional.empty())),
                arguments(
                        "the successor is lost, and the leader has more",
                        of(A, stopped("c")).handedOver("b", 1100, true),
                        blocked),
                arguments(
                        "also for a synchronous standby",
                        of(A, stopped("c")).key(listed).handedOver("b", 1100, true),
                        blocked),
                arguments("the leader is lost too", of(A).handedOver("b", 1100, false), LEAD),
                arguments(
                        "a manual failover",
                        of(A, stopped("c")).handedOver("b", 1100, true).request(null, "a"),
                        LEAD),
                arguments(
                        "a later promotion gave that WAL up",
                        of(A, stopped("c")).history(SECOND).handedOver("b", 1100, true),
                        LEAD),
                arguments(
                        "a catch-up does not time out",
                        of(A, NOFAILOVER_AHEAD).handedOver("b", 1100, true).catchUpOver(),
                        new Verdict.CatchUp(NOFAILOVER_AHEAD)));
    }

    static Stream<Arguments> eligibility() {
        Contender abandoned = standby("a", branch(2, 1, 900), 5000);
        return Stream.of(
                arguments(
                        "the position is unknown",
                        of(stopped("a")),
                        new Verdict.Blocked(new Obstacle.UnknownPosition())),
                arguments(
                        "an abandoned branch",
                        of(abandoned).history(SECOND),
                        new Verdict.Blocked(new Obstacle.AbandonedBranch(2, 2))),
                arguments(
                        "a manual failover overrides the branch",
                        of(abandoned).history(SECOND).request(null, "a"),
                        LEAD),
                arguments("an ancestor", of(A).history(SECOND), LEAD),
                arguments(
                        "an ancestor with check_timeline",
                        of(A).history(SECOND).checkTimeline(),
                        new Verdict.Blocked(new Obstacle.OlderTimeline(1, 2))));
    }

    static Stream<Arguments> ranking() {
        Contender preferred = withPriority(EQUAL, 2);
        Contender onSecond = standby("b", SECOND, 1050);
        Contender replaying = patroni("b", 1, 1100, 990);
        return Stream.of(
                arguments("a tie", of(A, EQUAL), LEAD),
                arguments("b has more WAL", of(A, AHEAD), defer(AHEAD, Preference.POSITION)),
                arguments(
                        "b has a higher priority",
                        of(A, preferred),
                        defer(preferred, Preference.PRIORITY)),
                arguments("WAL ranks above priority", of(A, withPriority(BEHIND, 2)), LEAD),
                arguments(
                        "b is the candidate",
                        of(A, BEHIND).request("c", "b"),
                        defer(BEHIND, Preference.REQUESTED)),
                arguments(
                        "a is stepping down",
                        of(A, BEHIND).request("a", null),
                        defer(BEHIND, Preference.STEPPING_DOWN)),
                arguments(
                        "b is synchronous",
                        of(A, BEHIND).key(sync("c", 0, "b")),
                        defer(BEHIND, Preference.SYNCHRONOUS)),
                arguments("the wait for b is over", of(A, preferred).deferralOver(), LEAD),
                arguments(
                        "b is unreachable and has more WAL",
                        of(A, unreachable("b", 1100)),
                        defer(unreachable("b", 1100), Preference.POSITION)),
                arguments(
                        "b is unreachable and has a higher priority",
                        of(A, withPriority(unreachable("b", 1000), 2)),
                        LEAD),
                arguments(
                        "b wrote past the switchpoint",
                        of(standby("a", SECOND, 1050), AHEAD).history(SECOND),
                        LEAD),
                arguments(
                        "a wrote past the switchpoint",
                        of(standby("a", 1100), onSecond).history(SECOND),
                        defer(onSecond, Preference.POSITION)),
                arguments(
                        "both are on the old timeline",
                        of(A, AHEAD).history(SECOND),
                        defer(AHEAD, Preference.POSITION)),
                arguments(
                        "b is on an abandoned branch",
                        of(A, standby("b", branch(2, 1, 900), 5000)).history(SECOND),
                        LEAD),
                arguments(
                        "Patroni has not replayed its WAL",
                        of(standby("a", SECOND, 1050), replaying).history(SECOND),
                        defer(replaying, Preference.POSITION)));
    }

    @Test
    void slotsOutrankThePositionButNotTheCatchUp() {
        assertThat(Election.decide(of(A, BEHIND).missingSlots(1, 0).build()))
                .isEqualTo(defer(BEHIND, Preference.SLOTS));
        assertThat(Election.decide(of(A, AHEAD).missingSlots(0, 1).build()))
                .isEqualTo(new Verdict.CatchUp(AHEAD));
        assertThat(Election.decide(of(A, AHEAD).missingSlots(0, 1).catchUpOver().build()))
                .isEqualTo(defer(AHEAD, Preference.POSITION));
    }

    @Test
    void missingSlotsNeverBlockAnElection() {
        assertThat(Election.decide(of(A, BEHIND).missingSlots(1, 1).build())).isEqualTo(LEAD);
        assertThat(Election.decide(of(A, BEHIND).missingSlots(1, 0).deferralOver().build()))
                .isEqualTo(LEAD);
    }

    @Test
    void slotsDoNotReplaceAQuorum() {
        assertThat(Election.decide(of(A, BEHIND).missingSlots(0, 1).key(sync("c", 0, "d")).build()))
                .isInstanceOf(Verdict.Blocked.class);
    }

    static Stream<Arguments> catchUp() {
        Contender furthest = withPriority(standby("c", 1200), 0);
        return Stream.of(
                arguments(
                        "from a nofailover member",
                        of(A, NOFAILOVER_AHEAD),
                        new Verdict.CatchUp(NOFAILOVER_AHEAD)),
                arguments(
                        "from the member with the most WAL",
                        of(A, NOFAILOVER_AHEAD, furthest),
                        new Verdict.CatchUp(furthest)),
                arguments(
                        "after the wait for b",
                        of(A, AHEAD).deferralOver(),
                        new Verdict.CatchUp(AHEAD)),
                arguments(
                        "before a switchover",
                        of(A, AHEAD).request("b", "a"),
                        new Verdict.CatchUp(AHEAD)),
                arguments(
                        "before a manual failover",
                        of(A, AHEAD).request(null, "a"),
                        new Verdict.CatchUp(AHEAD)),
                arguments(
                        "a manual failover goes on after the timeout, whatever it lacks",
                        of(A, AHEAD).key(sync("c", 0, "b")).request(null, "a").catchUpOver(),
                        new Verdict.Lead(Optional.of(AHEAD))),
                arguments(
                        "a manual failover to a diverged member does not wait",
                        of(standby("a", 1100), standby("b", SECOND, 1050))
                                .history(SECOND)
                                .request(null, "a"),
                        LEAD),
                arguments(
                        "nor does one to a member with an unknown position",
                        of(stopped("a"), AHEAD).request(null, "a"),
                        LEAD),
                arguments(
                        "not from an unreachable member",
                        of(A, unreachable("b", 1100)).deferralOver(),
                        LEAD),
                arguments(
                        "not in a standby cluster", of(A, NOFAILOVER_AHEAD).standbyCluster(), LEAD),
                arguments(
                        "from the next member after a timeout",
                        of(A, withPriority(standby("b", 1300), 0), furthest).catchUpOver(),
                        new Verdict.CatchUp(furthest)),
                arguments(
                        "it times out",
                        of(A, NOFAILOVER_AHEAD).catchUpOver(),
                        new Verdict.Lead(Optional.of(NOFAILOVER_AHEAD))));
    }

    static Stream<Arguments> asynchronousDataLoss() {
        Contender far = withPriority(standby("b", 1501), 0);
        return Stream.of(
                arguments("the lag is at the limit", of(A).leaderPosition(1500), LEAD),
                arguments(
                        "the lag is above the limit",
                        of(A).leaderPosition(1501),
                        new Verdict.Blocked(new Obstacle.Lag(new Lsn(1501), new Lsn(1000)))),
                arguments(
                        "catch-up would remove the lag",
                        of(A, far).leaderPosition(1501),
                        new Verdict.CatchUp(far)),
                arguments(
                        "catch-up goes on while the lag is too high",
                        of(A, far).catchUpOver(),
                        new Verdict.CatchUp(far)));
    }

    static Stream<Arguments> synchronousDataLoss() {
        SyncState onlyA = sync("c", 0, "a");
        SyncState onlyB = sync("c", 0, "b");
        SyncState either = sync("c", 1, "a", "b");
        return Stream.of(
                arguments(
                        "the synchronous standby",
                        of(A).key(onlyA).floor(1000).leaderPosition(9000),
                        LEAD),
                arguments("the former leader", of(A).key(sync("a", 0, "b")), LEAD),
                arguments("an asynchronous standby", of(A).key(onlyB), noQuorum(onlyB, 0)),
                arguments("a manual failover", of(A).key(onlyB).request(null, "a"), LEAD),
                arguments(
                        "as much WAL as the synchronous standby",
                        of(A, EQUAL).key(onlyB).deferralOver(),
                        LEAD),
                arguments(
                        "catch-up from the synchronous standby never times out",
                        of(A, NOFAILOVER_AHEAD).key(onlyB).catchUpOver(),
                        new Verdict.CatchUp(NOFAILOVER_AHEAD)),
                arguments("a quorum responds", of(A, BEHIND).key(either), LEAD),
                arguments(
                        "a member key is no vote",
                        of(A, unreachable("b", 900)).key(either),
                        noQuorum(either, 1)),
                arguments(
                        "a stopped server has no vote",
                        of(A, stopped("b")).key(either),
                        noQuorum(either, 1)),
                arguments(
                        "an unknown timeline has no vote",
                        of(A, patroni("b", 0, 900, 900)).key(either),
                        noQuorum(either, 1)),
                arguments(
                        "a new data directory has no vote",
                        of(A, withOtherData(BEHIND)).termSet(either),
                        noQuorum(either, 1)),
                arguments("only the term has a set", of(A).termSet(onlyB), noQuorum(onlyB, 0)),
                arguments(
                        "the term and the DCS disagree",
                        of(A).key(onlyA).termSet(onlyB),
                        noQuorum(onlyB, 0)));
    }

    static Stream<Arguments> floor() {
        SyncState onlyA = sync("c", 0, "a");
        Verdict below = new Verdict.Blocked(new Obstacle.BelowFloor(new Lsn(1001), new Lsn(1000)));
        Contender promoted = standby("b", branch(2, 1, 900), 950);
        return Stream.of(
                arguments(
                        "the listed standby is below the floor",
                        of(A).key(onlyA).floor(1001),
                        below),
                arguments(
                        "so is the former leader", of(A).key(sync("a", 0, "b")).floor(1001), below),
                arguments(
                        "only the term has the floor", of(A).termSet(onlyA).termFloor(1001), below),
                arguments(
                        "a later term has lowered it",
                        of(A).key(onlyA).floor(1001).termSet(onlyA).termFloor(900).termNumber(2),
                        LEAD),
                arguments(
                        "catch-up reaches it",
                        of(A, NOFAILOVER_AHEAD).key(onlyA).floor(1001).catchUpOver(),
                        new Verdict.CatchUp(NOFAILOVER_AHEAD)),
                arguments(
                        "a manual failover ignores it",
                        of(A).key(onlyA).floor(1001).request(null, "a"),
                        LEAD),
                arguments(
                        "a switchover does not",
                        of(A).key(onlyA).floor(1001).request("c", "a"),
                        below),
                arguments(
                        "a promotion caps it", of(A).key(onlyA).floor(5000).history(SECOND), LEAD),
                arguments(
                        "an unrecorded timeline that begins below it is abandoned",
                        of(promoted).termSet(sync("c", 0, "b")).floor(901),
                        new Verdict.Blocked(new Obstacle.AbandonedBranch(2, 1))),
                arguments("it is ignored in asynchronous mode", of(A).floor(1001), LEAD),
                arguments(
                        "without one, the lag counts",
                        of(A).key(onlyA).leaderPosition(1501),
                        new Verdict.Blocked(new Obstacle.Lag(new Lsn(1501), new Lsn(1000)))),
                arguments(
                        "new data at the floor has no vote",
                        of(withOtherData(A)).termSet(onlyA).floor(1000),
                        new Verdict.Blocked(new Obstacle.NoQuorum(onlyA, 0, true))));
    }

    static Stream<Arguments> finalPosition() {
        SyncState onlyB = sync("c", 0, "b");
        SyncState either = sync("c", 1, "a", "b");
        return Stream.of(
                arguments("it replaces the quorum", of(A).key(either).finalPosition(1000), LEAD),
                arguments(
                        "it lets an unlisted standby lead",
                        of(A).key(onlyB).finalPosition(1000),
                        LEAD),
                arguments(
                        "a quorum needs none", of(A, BEHIND).key(either).finalPosition(1001), LEAD),
                arguments(
                        "one byte is missing",
                        of(A).key(either).finalPosition(1001),
                        noQuorum(either, 1)),
                arguments(
                        "a later term is known",
                        of(A).key(either).finalPosition(1000).termSet(either).termNumber(2),
                        noQuorum(either, 1)),
                arguments(
                        "a later timeline is known",
                        of(A).key(either).finalPosition(1000).history(SECOND),
                        noQuorum(either, 1)));
    }

    static Stream<Arguments> emptyDcs() {
        Contender emptied = withOtherData(stopped("c"));
        SyncState onlyA = sync("c", 0, "a");
        return Stream.of(
                arguments(
                        "a member may know a later leader",
                        of(A, EQUAL).termSet(onlyA).emptyDcs(),
                        missing("c")),
                arguments(
                        "a member key is no response",
                        of(A, unreachable("b", 900), emptied).termSet(onlyA).emptyDcs(),
                        missing("b")),
                arguments(
                        "a stopped server may have later commits",
                        of(A, stopped("b"), emptied).termSet(onlyA).emptyDcs(),
                        missing("b")),
                arguments(
                        "each member has reported its position, or has lost its data",
                        of(A, BEHIND, emptied).termSet(onlyA).emptyDcs(),
                        LEAD),
                arguments(
                        "the set had no standby",
                        of(A, emptied).termSet(sync("a", 0)).emptyDcs(),
                        LEAD),
                arguments(
                        "a manual failover",
                        of(A).termSet(onlyA).emptyDcs().request(null, "a"),
                        LEAD));
    }

    private static Verdict missing(String member) {
        return new Verdict.Blocked(new Obstacle.MissingMembers(List.of(member)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({
        "floor",
        "finalPosition",
        "emptyDcs",
        "otherPrimary",
        "eligibility",
        "crashHandover",
        "ranking",
        "catchUp",
        "asynchronousDataLoss",
        "synchronousDataLoss"
    })
    void decides(String description, BallotBuilder ballot, Verdict expected) {
        assertThat(Election.decide(ballot.build())).isEqualTo(expected);
    }

    static Stream<Arguments> archiveNeed() {
        SyncState onlyA = sync("c", 0, "a");
        return Stream.of(
                arguments("asynchronous", of(A), ArchiveNeed.ANY_COMMIT),
                arguments("a crash handover", of(A).handedOver("a", 1000, true), ArchiveNeed.NONE),
                arguments(
                        "an asynchronous switchover",
                        of(A).handedOver(null, 1000, true),
                        ArchiveNeed.UNACKNOWLEDGED_COMMITS),
                arguments(
                        "the last leader",
                        of(standby("c", 1000)).termSet(sync("c", 0)),
                        ArchiveNeed.COMMITS_AFTER_SNAPSHOT),
                arguments(
                        "the last leader with other data",
                        of(withOtherData(standby("c", 1000))).termSet(sync("c", 0)),
                        ArchiveNeed.ANY_COMMIT),
                arguments(
                        "the listed standby", of(A).key(onlyA), ArchiveNeed.UNACKNOWLEDGED_COMMITS),
                arguments("no standby was listed", of(A).key(sync("a", 0)), ArchiveNeed.ANY_COMMIT),
                arguments(
                        "the final position",
                        of(A).key(onlyA).finalPosition(1000),
                        ArchiveNeed.NONE),
                arguments(
                        "below the final position",
                        of(A).key(onlyA).finalPosition(1001),
                        ArchiveNeed.UNACKNOWLEDGED_COMMITS),
                arguments(
                        "a manual failover",
                        of(A).key(onlyA).request(null, "a"),
                        ArchiveNeed.ANY_COMMIT),
                arguments(
                        "a manual failover after a clean handover",
                        of(A).key(onlyA).finalPosition(1000).request(null, "a"),
                        ArchiveNeed.UNACKNOWLEDGED_COMMITS),
                arguments("a standby cluster", of(A).standbyCluster(), ArchiveNeed.ANY_COMMIT));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void archiveNeed(String description, BallotBuilder ballot, ArchiveNeed expected) {
        assertThat(Election.archiveNeed(ballot.build())).isEqualTo(expected);
    }

    private static Verdict defer(Contender to, Preference preference) {
        return new Verdict.Defer(to, preference, Optional.empty());
    }

    private static Verdict noQuorum(SyncState set, int confirmed) {
        return new Verdict.Blocked(new Obstacle.NoQuorum(set, confirmed, false));
    }

    private static BallotBuilder of(Contender me, Contender... others) {
        return new BallotBuilder(me, List.of(others));
    }

    private static final class BallotBuilder {
        private final Contender me;
        private final List<Contender> others;
        private Optional<Term> term = Optional.empty();
        private Optional<Branch> history = Optional.empty();
        private SyncState key = SyncState.NONE;
        private Optional<FailoverRequest> request = Optional.empty();
        private Set<String> deferralOver = Set.of();
        private Set<String> catchUpOver = Set.of();
        private boolean standbyCluster;
        private Map<String, Integer> missingSlots = Map.of();
        private boolean checkTimeline;
        private long leaderPosition;
        private Optional<Ballot.Handover> handover = Optional.empty();
        private Optional<Floor> floor = Optional.empty();
        private boolean hasStatus = true;

        BallotBuilder(Contender me, List<Contender> others) {
            this.me = me;
            this.others = others;
        }

        BallotBuilder termSet(SyncState set) {
            term = Optional.of(SampleTerms.term(1, "c", Branch.FIRST, set));
            return this;
        }

        BallotBuilder termNumber(long number) {
            term = term.map(it -> it.numbered(number, 0));
            return this;
        }

        BallotBuilder termFloor(long position) {
            term =
                    term.map(
                            it ->
                                    SampleTerms.with(
                                            it, Duration.ZERO, Optional.of(new Lsn(position))));
            return this;
        }

        BallotBuilder floor(long position) {
            floor = Optional.of(SampleTerms.floor(1, position));
            return this;
        }

        BallotBuilder finalPosition(long position) {
            floor =
                    Optional.of(
                            SampleTerms.floor(1, 1)
                                    .with(
                                            Optional.of(
                                                    new Floor.End(
                                                            new Lsn(position), new Version("s")))));
            return this;
        }

        /**
         * The leader c has handed over at this position. It names a successor only after a crash.
         */
        BallotBuilder handedOver(String successor, long position, boolean leaderResponds) {
            WalPosition end = new WalPosition(Branch.FIRST, new Lsn(position));
            handover =
                    Optional.of(
                            new Ballot.Handover(
                                    new FinalPosition(
                                            1,
                                            "c",
                                            Optional.empty(),
                                            Optional.ofNullable(successor),
                                            end),
                                    true,
                                    leaderResponds));
            return this;
        }

        BallotBuilder emptyDcs() {
            hasStatus = false;
            return this;
        }

        BallotBuilder history(Branch branch) {
            history = Optional.of(branch);
            return this;
        }

        BallotBuilder key(SyncState set) {
            key = set;
            return this;
        }

        BallotBuilder request(String leader, String candidate) {
            request =
                    Optional.of(
                            FailoverRequest.of(
                                    Optional.ofNullable(leader), Optional.ofNullable(candidate)));
            return this;
        }

        BallotBuilder missingSlots(int a, int b) {
            missingSlots = Map.of("a", a, "b", b);
            return this;
        }

        BallotBuilder deferralOver() {
            deferralOver = Set.of("b");
            return this;
        }

        BallotBuilder catchUpOver() {
            catchUpOver = Set.of("b");
            return this;
        }

        BallotBuilder standbyCluster() {
            standbyCluster = true;
            return this;
        }

        BallotBuilder checkTimeline() {
            checkTimeline = true;
            return this;
        }

        BallotBuilder leaderPosition(long position) {
            leaderPosition = position;
            return this;
        }

        Ballot build() {
            boolean synchronous = !key.isEmpty() || term.isPresent();
            return new Ballot(
                    me,
                    others,
                    new RecordedState(term, history, key, Set.of(), floor, hasStatus),
                    new Ballot.Policy(
                            synchronous,
                            standbyCluster,
                            checkTimeline,
                            0,
                            MAXIMUM_LAG,
                            new Lsn(leaderPosition),
                            Optional.empty()),
                    request,
                    deferralOver,
                    catchUpOver,
                    missingSlots,
                    Map.of(),
                    handover);
        }
    }
}
