package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.matriarch.lab.LabPlan;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** See {@link FaultRounds}. */
@Tag("real")
class FaultRoundsTest {
    private static final LabPlan SHORT_LEASE = LabPlan.three().timed(5, 5, 5);
    private static final String DATA = "(?s).* data_dir: (\\S+)/node\\d+\n.*";

    /**
     * The leader itself keeps little WAL, so who was away finds the rest in the archive. A copy
     * does not wait for the checkpoint that PostgreSQL spreads over minutes.
     */
    private static String archiving(String yaml) {
        String archive = yaml.replaceFirst(DATA, "$1/archive");
        return yaml.replace(
                        "      parameters:\n        max_connections: 50\n",
                        """
                              basebackup: [{checkpoint: fast}]
                              recovery_conf: {restore_command: 'cp %1$s/%%f %%p'}
                              parameters:
                                archive_mode: 'on'
                                archive_command: 'mkdir -p %1$s && cp %%p %1$s/%%f.part && mv %1$s/%%f.part %1$s/%%f'
                                max_wal_size: 96MB
                                max_connections: 50
                        """
                                .formatted(archive))
                .replace("wal_keep_size: 128MB", "wal_keep_size: 16MB");
    }

    private static void run(FaultRounds rounds, int usual) {
        assertThatCode(() -> rounds.run(Integer.getInteger("faults.rounds", usual)))
                .doesNotThrowAnyException();
    }

    /** One round loses the leader's machine, one its role; what they leave behind is looked for. */
    @Test
    @Tag("long")
    @DisplayName("the cluster heals by itself from two failovers, and a subscriber goes on")
    void aFewRounds() {
        run(
                new FaultRounds(Subscriber.slotted(SHORT_LEASE), "Fault rounds")
                        .striking(Strike.ofLeaders(List.of(Fault.NODE_LOST, Fault.SWITCHOVER)))
                        .with(new Subscriber())
                        .with(new NothingLeft()),
                2);
    }

    @Test
    @Tag("long")
    @DisplayName("the cluster heals by itself from many faults drawn at random")
    void manyRounds() {
        run(new FaultRounds(LabPlan.three(), "Fault rounds"), 20);
    }

    @Test
    @Tag("long")
    @DisplayName("a hundred faults, rewinds and copies leave nothing behind")
    void aHundredRounds() {
        LabPlan plan =
                FaultRounds.configured(
                        SHORT_LEASE.customized((name, yaml) -> archiving(yaml)),
                        // It cannot be made, which must not concern the others.
                        "slots: {Wrong Name: {type: physical}}");
        run(
                new FaultRounds(AbsentMember.soonForgotten(plan), "Hundred rounds")
                        .striking(FaultRounds.shuffled(List.of(Fault.values())))
                        .with(new AbsentMember())
                        .with(new NothingLeft()),
                100);
    }

    @Test
    @Tag("long")
    @DisplayName("logical replication survives twenty failovers")
    void aSubscriberOutlivesManyFailovers() {
        run(
                new FaultRounds(Subscriber.slotted(SHORT_LEASE), "Logical rounds")
                        .striking(
                                Strike.ofLeaders(
                                        List.of(
                                                Fault.POSTMASTER_KILLED,
                                                Fault.NODE_LOST,
                                                Fault.SWITCHOVER)))
                        .with(new Subscriber()),
                20);
    }
}
