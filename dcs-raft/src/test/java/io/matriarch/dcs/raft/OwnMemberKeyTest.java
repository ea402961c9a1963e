package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The key was written at second 0, with a lease of 10 s and a loop of 2 s. */
class OwnMemberKeyTest {
    private static final DcsSettings SETTINGS =
            new DcsSettings(Duration.ofSeconds(10), Duration.ofSeconds(2), Duration.ofSeconds(1));
    private static final Version VERSION = new Version("7");

    private final OwnMemberKey key = new OwnMemberKey();

    @BeforeEach
    void write() {
        assertThat(isLeftOut("a", 0)).isFalse();
        key.wrote("a", VERSION, second(10));
    }

    @Test
    void aStandbyWritesInEverySecondCycle() {
        read(VERSION, 2);
        assertThat(isLeftOut("a", 2)).isTrue();
        read(VERSION, 4);
        assertThat(isLeftOut("a", 4)).isFalse();
    }

    @Test
    void theRenewalsOfALeaderKeepItsKey() {
        for (int now = 2; now < 30; now += 2) {
            read(VERSION, now);
            key.renewed(second(now + 10));
            assertThat(isLeftOut("a", now)).isTrue();
        }
    }

    @Test
    void aLeadersKeyOutlastsItsLeaseOnlyAfterTheRenewalsHaveStopped() {
        key.renewed(second(12));
        assertThat(key.ttlOfWrite("b", SETTINGS, second(4))).contains(Duration.ofSeconds(5));
        assertThat(key.ttlOfWrite("c", SETTINGS, second(6))).contains(Duration.ofSeconds(10));
    }

    @Test
    void aChangeIsWritten() {
        read(VERSION, 1);
        assertThat(isLeftOut("b", 1)).isFalse();
    }

    @Test
    void aWriteWithAnUnknownOutcomeMayHaveChangedTheKey() {
        read(VERSION, 1);
        assertThat(isLeftOut("b", 1)).isFalse();
        read(VERSION, 2);
        assertThat(isLeftOut("a", 2)).isFalse();
    }

    @Test
    void aKeyThatIsGoneIsWritten() {
        key.read(Optional.empty(), second(1));
        assertThat(isLeftOut("a", 1)).isFalse();
    }

    @Test
    void soIsOneThatAnotherProcessHasTaken() {
        read(new Version("8"), 1);
        assertThat(isLeftOut("a", 1)).isFalse();
    }

    @Test
    void eachWriteThatIsLeftOutNeedsALaterRead() {
        read(VERSION, 1);
        assertThat(isLeftOut("a", 2)).isTrue();
        read(VERSION, 1);
        assertThat(isLeftOut("a", 2)).isFalse();
    }

    private void read(Version version, int sentAt) {
        key.read(
                Optional.of(new Entry(EntryKind.MEMBER, "a", version, Optional.empty())),
                second(sentAt));
    }

    private boolean isLeftOut(String text, int now) {
        return key.ttlOfWrite(text, SETTINGS, second(now)).isEmpty();
    }

    private static long second(int second) {
        return Duration.ofSeconds(second).toNanos();
    }
}
