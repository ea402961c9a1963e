package io.matriarch.engine.shell;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings of the HA loop. */
final class Warnings {
    private Warnings() {}

    static List<String> during(Runnable work) {
        Logger logger = (Logger) LoggerFactory.getLogger(HaMember.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
        try {
            work.run();
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(before);
        }
        return appender.list.stream()
                .map(event -> "[" + event.getLevel() + "] " + event.getFormattedMessage())
                .toList();
    }
}
