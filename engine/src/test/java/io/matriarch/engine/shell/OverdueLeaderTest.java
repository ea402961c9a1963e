package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.LeaseExpiry;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader's host is lost, and its lease expires in 10 s at the earliest. */
class OverdueLeaderTest implements PeerPort {
    private static final String SERVER = "postgres://a/postgres";
    private static final Member LEADER = leaderAt("a");
    private static final Duration STEP = Duration.ofMillis(50);
    private static final PeerStatus STATUS =
            new PeerStatus(true, false, new Lsn(7), 1, Tags.NONE, false);

    private final HeldLane lane = new HeldLane();
    private final Peers peers = new Peers(lane, this, this::probeServer, () -> {});
    private boolean lost = true;
    private int requests;

    @BeforeEach
    void seeARenewal() {
        long earliest = lane.nanos() + Duration.ofSeconds(10).toNanos();
        long latest = earliest + Duration.ofSeconds(10).toNanos();
        peers.expect(Optional.of(new LeaseExpiry(LEADER, earliest, latest)));
    }

    @Test
    void theElectionDoesNotWaitForALeaderThatHasTimedOut() {
        for (int millis : new int[] {10_000, 350, 700, 950}) {
            pass(millis);
            assertThat(isAwaited(LEADER)).isFalse();
            peers.askServer("a", SERVER);
            assertThat(peers.servers().get("a").state()).contains(ServerState.UNKNOWN);
        }
    }

    @Test
    void itWaitsIfTheLeaseEndsBeforeTheFirstTimeout() {
        pass(9_900);
        assertThat(isAwaited(LEADER)).isTrue();
    }

    @Test
    void itWaitsForALeaderThatHasRespondedSince() {
        pass(10_000);
        lost = false;
        pass(900);
        assertThat(isAwaited(LEADER)).isTrue();
    }

    @Test
    void itWaitsForALeaderAtAnotherAddress() {
        pass(10_000);
        assertThat(isAwaited(leaderAt("b"))).isTrue();
    }

    @Test
    void itWaitsAfterAnotherRenewal() {
        pass(10_000);
        seeARenewal();
        assertThat(isAwaited(LEADER)).isTrue();
    }

    @Test
    void anOldTimeoutDoesNotCount() {
        pass(10_000);
        peers.expect(Optional.empty());
        pass(2_000);
        assertThat(isAwaited(LEADER)).isTrue();
    }

    @Test
    void aLateResponseCounts() {
        pass(10_000);
        lost = false;
        assertThat(isAwaited(LEADER)).isFalse();
        pass(50);
        assertThat(peers.answers().get("a").status()).contains(STATUS);
    }

    @Test
    void aLeaderThatRenewsIsNotAsked() {
        for (int renewal = 0; renewal < 10; renewal++) {
            pass(2_000);
            seeARenewal();
        }
        assertThat(requests).isZero();
    }

    @Test
    void anIdleLeaderIsAskedOnce() {
        lost = false;
        pass(60_000);
        assertThat(requests).isOne();
    }

    @Test
    void theRequestsEnd() {
        pass(20_000);
        int sent = requests;
        pass(60_000);
        assertThat(requests).isEqualTo(sent);
    }

    private static Member leaderAt(String host) {
        return Member.at("a", Optional.of(SERVER), Optional.of("http://" + host + "/patroni"));
    }

    private boolean isAwaited(Member member) {
        peers.ask(member, true);
        return peers.answers().get("a").pending();
    }

    private void pass(int millis) {
        for (long left = millis; left > 0; left -= STEP.toMillis()) {
            lane.passed(STEP);
        }
    }

    private void probeServer(String url, Duration timeout, Consumer<ServerState> to) {
        ServerState state = lost ? ServerState.UNKNOWN : ServerState.PRIMARY;
        lane.after(lost ? timeout : STEP, () -> to.accept(state));
    }

    @Override
    public void probe(Member member, Duration timeout, Consumer<Optional<PeerStatus>> to) {
        requests++;
        Optional<PeerStatus> status = lost ? Optional.empty() : Optional.of(STATUS);
        lane.after(lost ? timeout : STEP, () -> to.accept(status));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration timeout, Consumer<Optional<String>> to) {
        throw new AssertionError("no WAL is offered");
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration timeout, Consumer<Word> to) {
        throw new AssertionError("failsafe mode is off");
    }
}
