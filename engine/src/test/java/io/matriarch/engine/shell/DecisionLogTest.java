package io.matriarch.engine.shell;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.LocalState.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DecisionLogTest {
    private static Situations withoutData() {
        return member().local(Situations.empty()).withoutKey("b").withoutKey("c");
    }

    private static Situations refusingToBootstrap() {
        return withoutData()
                .initialize(Optional.empty())
                .formerMembers(FormerMembers.NONE.withBackups(Optional.of("there are backups")));
    }

    /** The warnings of one cycle every 10 s. The ttl is 30 s. */
    private static List<String> warnings(int cycles, Situations situation) {
        DecisionLog log = new DecisionLog();
        return Warnings.during(
                () -> {
                    Memory memory = Memory.START;
                    for (int i = 0; i < cycles; i++) {
                        long now = Situations.NOW + Duration.ofSeconds(10L * i).toNanos();
                        Situation s = with(situation.now(), "now", now).withMemory(memory);
                        Decision decision = Decider.decide(s);
                        log.decided(s, decision);
                        memory = decision.memory();
                    }
                });
    }

    @Test
    void aRefusedBootstrapWarnsOnceAfterTheTtl() {
        assertThat(warnings(3, refusingToBootstrap())).isEmpty();
        assertThat(warnings(9, refusingToBootstrap()))
                .singleElement()
                .asString()
                .contains("not bootstrapping", "To bootstrap regardless", "[rule 412]");
    }

    @Test
    void aStandbyThatCannotLeadWarnsWithTheRemedy() {
        assertThat(warnings(9, member().standby(1000).tagged("nofailover", true)))
                .singleElement()
                .asString()
                .contains("remove the tag", "[rule 711]");
    }

    @Test
    void theKeysOfAClusterWithoutAnyDataWarn() {
        assertThat(warnings(9, withoutData()))
                .singleElement()
                .asString()
                .contains("waiting for leader to bootstrap", "matriarchctl remove", "[rule 417]");
    }

    @Test
    void aDirectoryWithoutADatabaseWarnsAlsoWithALeader() {
        Situations remains =
                member().ledBy("b")
                        .local(
                                Situations.directory(
                                        DataDirectory.PRESENT, Optional.empty(), false));

        assertThat(warnings(1, remains)).isEmpty();
        assertThat(warnings(9, remains))
                .singleElement()
                .asString()
                .contains("system ID is invalid", "matriarchctl reinit", "[rule 421]");
    }

    @Test
    void noWarningDuringABootstrapOrInMaintenanceModeOrWithALeader() {
        assertThat(warnings(9, withoutData().initialize(Optional.of("")))).isEmpty();
        assertThat(warnings(9, member().local(Situations.empty()).others("starting"))).isEmpty();
        assertThat(warnings(9, member().standby(1000).paused())).isEmpty();
        assertThat(warnings(9, member().standby(1000).tagged("nofailover", true).ledBy("b")))
                .isEmpty();
    }
}
