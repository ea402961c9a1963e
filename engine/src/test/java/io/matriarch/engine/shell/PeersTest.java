package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PeersTest implements PeerPort {
    private static final PeerStatus STANDBY =
            new PeerStatus(true, false, new Lsn(7), 1, Tags.NONE, false);

    private final HeldLane lane = new HeldLane();
    private final Peers peers = new Peers(lane, this, (url, timeout, done) -> {}, () -> {});
    private final Queue<Runnable> replies = new ArrayDeque<>();
    private Duration takes = Duration.ZERO;

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        replies.add(
                () ->
                        to.accept(
                                Optional.of(STANDBY)
                                        .filter(status -> takes.compareTo(budget) < 0)));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        to.accept(Optional.of("it does not respond"));
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        to.accept(Word.NONE);
    }

    private boolean isHeardWithoutARecord(int millis) {
        takes = Duration.ofMillis(millis);
        peers.ask(Member.named("c"), true);
        replies.remove().run();
        return peers.answers().get("c").status().isPresent();
    }

    @Test
    void whoHasJustAnsweredMayBeAsSlowAsAnybody() {
        assertThat(isHeardWithoutARecord(10)).isTrue();
        lane.passed(Duration.ofSeconds(1));
        assertThat(isHeardWithoutARecord(1500)).isTrue();
    }

    @Test
    void whatWasAskedUnderAnotherSyncKeyIsForgotten() {
        peers.sawSyncKey(new Version("1"));
        peers.ask(Member.named("b"), false);
        peers.ask(Member.named("c"), false);
        replies.remove().run();
        peers.sawSyncKey(new Version("1"));
        assertThat(peers.answers()).containsOnlyKeys("b", "c");

        peers.sawSyncKey(new Version("2"));
        replies.remove().run();
        assertThat(peers.answers()).isEmpty();
    }

    @Test
    void whoAnsweredLongAgoDelaysNoRace() {
        assertThat(isHeardWithoutARecord(10)).isTrue();
        lane.passed(Duration.ofSeconds(10));
        assertThat(isHeardWithoutARecord(1500)).isFalse();
    }

    private static Member at(String host) {
        return Member.answeringAt("c", Optional.of("http://" + host + ":8008/patroni"));
    }

    @Test
    void aFailureAtAnOldAddressIsForgotten() {
        takes = Duration.ofSeconds(5);
        peers.ask(at("old"), false);
        replies.remove().run();
        peers.sawMemberKey(at("old"));
        assertThat(peers.answers()).containsOnlyKeys("c");

        peers.sawMemberKey(at("new"));
        assertThat(peers.answers()).isEmpty();
    }

    @Test
    void aTimeoutAtAnOldAddressDoesNotReplaceTheResponseFromTheNewOne() {
        peers.ask(at("old"), false);
        Runnable old = replies.remove();
        peers.sawMemberKey(at("new"));
        assertThat(peers.answers()).isEmpty();

        peers.ask(at("new"), false);
        replies.remove().run();
        takes = Duration.ofSeconds(5);
        old.run();
        assertThat(peers.answers().get("c").status()).contains(STANDBY);
    }
}
