package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.HeldWal;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class HeldWalLogTest {
    private static final Settings SETTINGS =
            DynamicConfig.settings(Json.object("{\"maximum_lag_on_slot\":\"100MB\"}")).settings();

    @Test
    void aSlotIsNamedWhenItBeginsToCostAndEachTimeThatItHasDoubled() {
        Logger logger = (Logger) LoggerFactory.getLogger(HeldWalLog.class);
        ListAppender<ILoggingEvent> told = new ListAppender<>();
        // The simulator, if it ran before, has silenced the engine.
        logger.setLevel(Level.INFO);
        told.start();
        logger.addAppender(told);
        HeldWalLog log = new HeldWalLog();
        for (long megabytes : List.of(50L, 101L, 150L, 202L, 5000L, 9999L, 20L)) {
            log.tell(
                    HeldWal.of(
                            new Lsn((1000 + megabytes) << 20),
                            Map.of("gone", new Lsn(1000L << 20), "lost", Lsn.ZERO),
                            SETTINGS));
        }
        logger.detachAppender(told);
        assertThat(told.list)
                .extracting(event -> event.getFormattedMessage().replaceAll(" on this.*", ""))
                .containsExactly(
                        "Replication slot gone retains 101 MB of WAL",
                        "Replication slot gone retains 202 MB of WAL",
                        "Replication slot gone retains 4.9 GB of WAL",
                        "Replication slot gone no longer retains more WAL than maximum_lag_on_slot");
    }
}
