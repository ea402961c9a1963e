package io.matriarch.daemon.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Puts the priority before each line, as {@code <4>}. systemd's journal takes it off again. */
final class JournalLayout extends LayoutBase<ILoggingEvent> {
    private static final int CRITICAL = 2;

    private final Layout<ILoggingEvent> lines;

    JournalLayout(Layout<ILoggingEvent> lines) {
        this.lines = lines;
    }

    /**
     * Whether a stream goes to the journal. A process also inherits the variable if its stream was
     * redirected.
     *
     * @param variable {@code JOURNAL_STREAM}, which has the device and the inode; null if unset
     */
    static boolean isJournal(Path stream, String variable) {
        try {
            return variable != null
                    && variable.equals(
                            Files.getAttribute(stream, "unix:dev")
                                    + ":"
                                    + Files.getAttribute(stream, "unix:ino"));
        } catch (IOException e) {
            return false; // The stream is closed.
        }
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        boolean critical =
                event.getMarkerList() != null && event.getMarkerList().contains(Logs.CRITICAL);
        int priority = critical ? CRITICAL : LevelToSyslogSeverity.convert(event);
        return lines.doLayout(event).replaceAll("(?dm)^", "<" + priority + ">");
    }
}
