package io.matriarch.daemon.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.LayoutBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalLayoutTest {
    @Test
    void eachLineOfAMessageHasItsPriority() {
        JournalLayout layout =
                new JournalLayout(
                        new LayoutBase<>() {
                            @Override
                            public String doLayout(ILoggingEvent event) {
                                return "first\nsecond\n";
                            }
                        });
        LoggingEvent event = new LoggingEvent();
        event.setLevel(Level.WARN);
        assertThat(layout.doLayout(event)).isEqualTo("<4>first\n<4>second\n");
        event.addMarker(Logs.CRITICAL);
        assertThat(layout.doLayout(event)).startsWith("<2>first");
    }

    @Test
    void onlyTheStreamThatSystemdNamesIsTheJournal(@TempDir Path directory) throws IOException {
        Path stream = Files.createFile(directory.resolve("stream"));
        String variable =
                Files.getAttribute(stream, "unix:dev")
                        + ":"
                        + Files.getAttribute(stream, "unix:ino");
        assertThat(JournalLayout.isJournal(stream, variable)).isTrue();
        assertThat(JournalLayout.isJournal(directory, variable)).isFalse();
        assertThat(JournalLayout.isJournal(stream, null)).isFalse();
    }
}
