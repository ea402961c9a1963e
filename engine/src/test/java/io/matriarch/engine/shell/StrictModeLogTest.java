package io.matriarch.engine.shell;

import static io.matriarch.engine.decide.rules.Situations.member;
import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.StandbyNames;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StrictModeLogTest {
    private static final String WARNING =
            "[WARN] No active replication connections from Patroni members and"
                    + " synchronous_mode_strict is requested. Commits will be delayed.";

    private static Situations alone() {
        return member().primary()
                .ledBy("a")
                .leaseProvenBefore(Duration.ZERO)
                .configured("synchronous_mode", true, "synchronous_mode_strict", true);
    }

    private static List<String> logged(Situations... cycles) {
        Logger logger = (Logger) LoggerFactory.getLogger(HaMember.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
        try {
            StrictModeLog log = new StrictModeLog();
            for (int i = 0; i < cycles.length; i++) {
                log.update(
                        with(
                                cycles[i].now(),
                                "now",
                                Situations.NOW + Duration.ofSeconds(5L * i).toNanos()));
            }
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(before);
        }
        return appender.list.stream()
                .map(event -> "[" + event.getLevel() + "] " + event.getFormattedMessage())
                .toList();
    }

    @Test
    void warnsOnceWhileThereIsNoStandby() {
        assertThat(logged(alone(), alone().storeDown(), alone().local(Situations.mute()), alone()))
                .containsExactly(WARNING);
    }

    @Test
    void warnsAgainAfterAStandbyHasComeAndGone() {
        assertThat(
                        logged(
                                alone(),
                                alone(),
                                alone().awaiting(StandbyNames.OFF, "b", 1000),
                                alone(),
                                alone()))
                .containsExactly(WARNING, WARNING);
    }

    @Test
    void doesNotWarnIfAStandbyConnectsSoon() {
        assertThat(logged(alone(), alone().awaiting(StandbyNames.OFF, "b", 1000))).isEmpty();
    }

    @Test
    void warnsOnlyOnAPrimaryInStrictMode() {
        assertThat(
                        logged(
                                alone().standby(1000),
                                alone().configured("synchronous_mode_strict", false),
                                alone().configured("synchronous_mode", false)))
                .isEmpty();
    }
}
