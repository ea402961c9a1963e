package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.spi.DcsTraits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StoreTermsTest {
    private static final Duration LOOP = Duration.ofSeconds(10);

    private final Logger logger = (Logger) LoggerFactory.getLogger(StoreTerms.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private long now;
    private Duration ttl = Duration.ofSeconds(30);
    private DcsTraits declared = declared(30_000, "");
    private final StoreTerms terms =
            new StoreTerms(() -> now, () -> declared, () -> ttl, () -> LOOP);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        // Other tests turn the engine down.
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void listenNoMore() {
        logger.setLevel(null);
        logger.detachAppender(lines);
    }

    private static DcsTraits declared(long millis, String note) {
        return new DcsTraits(Duration.ofMillis(millis), Duration.ofSeconds(1), false, true, note);
    }

    /** What one look at each loop's start says, loop after loop. */
    private List<String> said(int looks) {
        lines.list.clear();
        for (int i = 0; i < looks; i++) {
            now += LOOP.toNanos();
            terms.look();
        }
        return lines.list.stream()
                .map(line -> line.getLevel() + " " + line.getFormattedMessage())
                .toList();
    }

    @Test
    void nothingIsSaidOfAStoreThatDoesWhatItIsAskedFor() {
        assertThat(said(3)).isEmpty();
        ttl = Duration.ofSeconds(60);
        declared = declared(60_000, "");
        assertThat(said(3)).isEmpty();
    }

    @Test
    void aNoteIsToldOnce() {
        declared = declared(30_000, "it may end a lease early");
        assertThat(said(3)).containsExactly("INFO DCS: it may end a lease early");
        declared = declared(30_000, "it may end a lease early, and reads lag");
        assertThat(said(3)).containsExactly("INFO DCS: it may end a lease early, and reads lag");
    }

    @Test
    void anotherTtlThanTheConfiguredOneIsAWarning() {
        declared = declared(12_500, "no session is longer");
        assertThat(said(3))
                .containsExactly(
                        "WARN DCS: the lease duration is 12.5 s although ttl is 30 s: no session is"
                                + " longer");
        declared = declared(40_000, "");
        assertThat(said(3))
                .containsExactly("WARN DCS: the lease duration is 40 s although ttl is 30 s");
        declared = declared(30_000, "");
        assertThat(said(3)).containsExactly("INFO DCS: the lease duration equals ttl again");
    }

    /** The store was opened before the cluster's own ttl was known. */
    @Test
    void theTtlOfTheFirstMomentsIsNoNews() {
        ttl = Duration.ofSeconds(60);
        assertThat(said(1)).isEmpty();
        declared = declared(60_000, "a note");
        assertThat(said(3)).containsExactly("INFO DCS: a note");
    }

    @Test
    void aTtlThatIsBeingChangedIsNoNews() {
        said(1);
        ttl = Duration.ofSeconds(20);
        assertThat(said(1)).isEmpty();
        declared = declared(20_000, "");
        assertThat(said(3)).isEmpty();
        assertThat(lines.list).extracting(ILoggingEvent::getLevel).doesNotContain(Level.WARN);
    }
}
