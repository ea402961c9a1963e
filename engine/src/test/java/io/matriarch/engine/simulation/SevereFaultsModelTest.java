package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The parts of the model that {@link SevereFaults} use. */
class SevereFaultsModelTest {
    private static final Timing TIMING = new Timing(20, 2, 3, 300);

    private final Stage stage = new Stage(1, TIMING);

    @Test
    void aRestoredDcsHasTheVersionsOfTheBackup() {
        StoreService dcs = stage.cluster().store();
        Snapshot backup = dcs.snapshot();
        stage.pass(10);
        assertThat(versions(dcs.snapshot())).isNotEqualTo(versions(backup));

        dcs.restoreWithVersions(backup);

        assertThat(versions(dcs.snapshot())).isEqualTo(versions(backup));
        assertThat(dcs.snapshot().members()).containsOnlyKeys("a", "b", "c");
        Node leader = stage.leader();
        stage.pass(60);
        stage.assertOnlyWriter(leader);
    }

    private static Map<EntryKind, String> versions(Snapshot snapshot) {
        return snapshot.entries().values().stream()
                .collect(Collectors.toMap(Entry::kind, entry -> entry.version().token()));
    }

    @Test
    void aRestartedStandbyReportsOnlyWhatItHasReplayed() {
        Server standby = stage.standby().server();
        standby.delayReplay();
        stage.pass(5);
        standby.crash();
        stage.pass(10);

        assertThat(standby.phase()).isEqualTo(Server.Phase.STANDBY);
        assertThat(standby.isStreaming()).isFalse();
        assertThat(standby.reportedPosition())
                .isEqualTo(standby.replayed())
                .isLessThan(standby.position());
        standby.resumeReplay();
        stage.awaitStandby(stage.standby(), Duration.ofSeconds(5));
    }

    @Test
    void aFrozenPrimaryWritesAgainUntilItsGuardianActs() {
        Node old = stage.leader();
        old.freezeMachine();
        long position = old.server().position();
        stage.awaitOtherLeader(old, Duration.ofSeconds(40));
        assertThat(old.server().phase()).isEqualTo(Server.Phase.PRIMARY);
        assertThat(old.server().position()).isEqualTo(position);

        old.thawMachine();
        assertThat(old.server().takesWrites()).isTrue();
        stage.pass(1);

        assertThat(old.server().takesWrites()).isFalse();
        assertThat(stage.checks().verdicts().assumptions()).containsKey(Assumption.FROZEN_MACHINE);
    }

    @Test
    void aTimelineContainsNoWalOfItsTwin() {
        Timeline parent = Timeline.first();
        Timeline one = parent.next(100, 1);
        WalEnd twin = new WalEnd(parent.next(150, 1), 900);

        assertThat(twin.timeline().number()).isEqualTo(one.number());
        assertThat(twin.extentOn(one)).isZero();
        assertThat(twin.extentOn(parent)).isEqualTo(150);
    }
}
