package io.matriarch.daemon.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Makes lines of events on the thread that logs, and leaves the writing to an outlet. */
final class LineAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Layout<ILoggingEvent> layout;
    private final Outlet outlet;
    private final Runnable atEnd;

    /**
     * @param atEnd what becomes of the outlet when this is stopped
     */
    LineAppender(Layout<ILoggingEvent> layout, Outlet outlet, Runnable atEnd) {
        this.layout = layout;
        this.outlet = outlet;
        this.atEnd = atEnd;
    }

    @Override
    protected void append(ILoggingEvent event) {
        outlet.put(bytes(layout, event));
    }

    private static byte[] bytes(Layout<ILoggingEvent> layout, ILoggingEvent event) {
        return layout.doLayout(event).getBytes(StandardCharsets.UTF_8);
    }

    Duration blockedFor() {
        return outlet.blockedFor();
    }

    void drain(Duration atMost) {
        outlet.drain(atMost);
    }

    /** A warning of the log about itself. */
    static byte[] warning(Layout<ILoggingEvent> layout, Logger logger, String text) {
        return bytes(
                layout,
                new LoggingEvent(
                        LineAppender.class.getName(), logger, Level.WARN, text, null, null));
    }

    @Override
    public void stop() {
        if (isStarted()) {
            super.stop();
            atEnd.run();
        }
    }
}
