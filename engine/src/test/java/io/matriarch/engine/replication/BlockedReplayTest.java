package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.ReplayConflict.Kind;
import io.matriarch.engine.replication.ReplayConflict.Session;
import io.matriarch.engine.replication.ReplayConflict.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockedReplayTest {
    private final BlockedReplay decisions = new BlockedReplay();

    @Test
    void aTransactionMustLastForTwoPolls() {
        assertThat(signals(0, Kind.LOCK, reader(1, "1/1"))).isEmpty();
        assertThat(signals(50, Kind.LOCK, reader(1, "1/2"))).isEmpty();
        assertThat(signals(100, Kind.LOCK, reader(1, "1/2"))).containsExactly("1 TERMINATE");
    }

    @Test
    void suspectsAreCanceledFirstAndOneByOneUntilTimeIsShort() {
        Session[] both = {reader(1, "1/1"), reader(2, "2/1")};
        assertThat(signals(0, Kind.BUFFER_PIN, both)).isEmpty();
        assertThat(signals(300, Kind.BUFFER_PIN, both)).containsExactly("1 CANCEL_SUSPECT");
        assertThat(signals(350, Kind.BUFFER_PIN, both)).isEmpty();
        assertThat(signals(1500, Kind.BUFFER_PIN, both))
                .containsExactly("1 TERMINATE_SUSPECT", "2 CANCEL_SUSPECT");
    }

    @Test
    void slowReplayEndsNoSession() {
        poll(0, Kind.UNKNOWN, reader(1, "1/1"));
        assertThat(signals(60_000, Kind.UNKNOWN, reader(1, "1/1"))).isEmpty();
    }

    @Test
    void aBlockerThatSurvivesItsSignalsIsReported() {
        Session stuck = reader(1, "1/1");
        poll(0, Kind.LOCK, stuck);
        poll(50, Kind.LOCK, stuck);
        assertThat(poll(10_000, Kind.LOCK, stuck).unresponsive()).isEmpty();
        assertThat(poll(10_050, Kind.LOCK, stuck).unresponsive()).contains(stuck.id());
    }

    private static Session reader(int pid, String transaction) {
        return new Session(new SessionId(pid, transaction), 5, true, 900, 0, true);
    }

    private List<String> signals(long millis, Kind kind, Session... sessions) {
        return poll(millis, kind, sessions).signals().stream()
                .map(it -> it.session().pid() + " " + it.action())
                .toList();
    }

    private BlockedReplay.Decision poll(long millis, Kind kind, Session... sessions) {
        return decisions.next(
                millis * 1_000_000,
                new ReplayConflict(new Lsn(1), kind, 5, 800, List.of(sessions)));
    }
}
