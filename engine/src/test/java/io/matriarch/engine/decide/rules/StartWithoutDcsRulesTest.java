package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.loop.Decider;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A daemon that has not read the DCS since its start, beside a stopped standby. */
class StartWithoutDcsRulesTest {
    private static Situations waiting(int seconds) {
        LocalState standby =
                with(
                        Situations.stopped(Role.REPLICA, true, "in archive recovery"),
                        "upstream",
                        Optional.of(new Upstream("b", "postgres://b:5432/postgres")));
        return Situations.member()
                .local(standby)
                .knowing(SampleTerms.term(3, "b"))
                .storeSilentFor(Duration.ofSeconds(seconds));
    }

    private static Decision decide(Situations s) {
        return Decider.decide(with(s.now(), "lastView", Optional.empty()));
    }

    @Test
    void startsItWithoutAnUpstream() {
        Effect.Start start = (Effect.Start) decide(waiting(10)).effects().get(0);
        assertThat(((PostgresAction.StartStandby) start.action()).upstream()).isEmpty();
    }

    @Test
    void leavesItStoppedAtFirstInMaintenanceModeAndWithUnknownData() {
        assertThat(List.of(waiting(9), waiting(10).paused(), waiting(10).withOtherData()))
                .allSatisfy(s -> assertThat(decide(s).rule()).isEqualTo(353));
    }

    @Test
    void refusesARestartBecauseThatWouldKeepTheUpstream() {
        assertThat(decide(waiting(1).ordered(new Order.Restart(Optional.empty()))).rule())
                .isEqualTo(343);
    }
}
