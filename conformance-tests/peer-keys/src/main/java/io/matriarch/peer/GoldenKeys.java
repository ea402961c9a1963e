package io.matriarch.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Every key with the texts of the peer, byte by byte past the backend, and the other way round. For
 * stores that keep one value under one path; a subclass starts the real server. One test at a time.
 */
public abstract class GoldenKeys {
    /** The member that the tests open. */
    protected static final String NAME = "pg-0";

    private static final String PREFIX = Opening.SCOPE.path() + "/";
    private static final String SYSTEM = "7301562378127315021";

    /** Those that no lease is needed for; the part before the dash is the key. */
    private static final List<String> GUARDED =
            List.of(
                    "config",
                    "history",
                    "failover-manual",
                    "failover-scheduled",
                    "failover-switchover",
                    "sync-none",
                    "sync-one",
                    "sync-quorum");

    private Dcs member;

    /**
     * Opens the backend under test for {@link Opening#SCOPE}, on a store that the class starts. The
     * lease must outlast a test on a busy machine.
     *
     * @param name of the member
     */
    protected abstract Dcs open(String name);

    /**
     * What the store holds now, asked for by a client of its own.
     *
     * @param path the whole key, {@code /service/batman/config}
     * @return the bytes of its value as UTF-8; fails if the key is absent
     */
    protected abstract String stored(String path);

    /** Writes a key as the peer does, past the backend, whether it is there or not. */
    protected abstract void peerWrites(String path, String text);

    @BeforeEach
    void openMember() {
        member = open(NAME);
    }

    @AfterEach
    void purgeAndClose() {
        member.purge(Opening.within(60));
        member.close();
    }

    /** The member under test, open. */
    protected final Dcs member() {
        return member;
    }

    /** A text of the peer. The file ends with a line feed, and the text does not. */
    protected static String golden(String name) throws IOException {
        String file = "/io/matriarch/engine/codec/golden/" + name + ".json";
        try (InputStream text = GoldenKeys.class.getResourceAsStream(file)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8).stripTrailing();
        }
    }

    private void lead() {
        Snapshot seen = member.read(Opening.SCOPE, Opening.within(60));
        assertThat(member.acquire(seen, Opening.within(60)).isApplied()).isTrue();
    }

    private void written(EntryKind kind, String text) {
        Optional<Value> value = Optional.of(Value.of(text));
        assertThat(member.write(kind, value, Guard.any(), Opening.within(60)).isApplied()).isTrue();
    }

    /** A renewal may omit the status and the failsafe key if the DCS is slow (rule L7). */
    private void renewUntilWritten(LeaderUpdate update) {
        Deadline deadline = Opening.within(60);
        Set<EntryKind> keys = Set.of(EntryKind.STATUS, EntryKind.FAILSAFE);
        do {
            assertThat(member.renew(Snapshot.empty(0), update, deadline).isApplied()).isTrue();
        } while (!member.read(Opening.SCOPE, deadline).entries().keySet().containsAll(keys));
    }

    private static EntryKind kind(String golden) {
        return EntryKind.ofKey(golden.replaceFirst("-.*", "")).orElseThrow();
    }

    @Test
    void everyKeyHoldsTheBytesOfThePeer() throws IOException {
        lead();
        assertHolds("leader", NAME);
        for (String each : List.of("member-primary", "member-replica")) {
            member.touch(Opening.replica(NAME, golden(each)), Opening.within(60));
            assertHolds("members/" + NAME, golden(each));
        }
        LeaderUpdate update =
                new LeaderUpdate(
                        Optional.of(Value.of(golden("status"))),
                        Optional.of(Value.of(golden("failsafe"))));
        renewUntilWritten(update);
        assertHolds("status", golden("status"));
        assertHolds("failsafe", golden("failsafe"));
        for (String text : List.of("", SYSTEM)) {
            written(EntryKind.INITIALIZE, text);
            assertHolds("initialize", text);
        }
        for (String each : GUARDED) {
            written(kind(each), golden(each));
            assertHolds(kind(each).key(), golden(each));
        }
    }

    @Test
    void whatThePeerWroteIsReadByteByByte() throws IOException {
        peerWrites(PREFIX + "leader", "pg-1");
        peerWrites(PREFIX + "members/pg-1", golden("member-primary"));
        peerWrites(PREFIX + "members/pg-2", golden("member-replica"));
        peerWrites(PREFIX + "initialize", SYSTEM);
        peerWrites(PREFIX + "status", golden("status"));
        peerWrites(PREFIX + "failsafe", golden("failsafe"));
        Snapshot seen = member.read(Opening.SCOPE, Opening.within(60));
        assertThat(seen.leader()).contains("pg-1");
        assertThat(seen.members().get("pg-1").text()).isEqualTo(golden("member-primary"));
        assertThat(seen.members().get("pg-2").text()).isEqualTo(golden("member-replica"));
        assertRead(seen, EntryKind.INITIALIZE, SYSTEM);
        assertRead(seen, EntryKind.STATUS, golden("status"));
        assertRead(seen, EntryKind.FAILSAFE, golden("failsafe"));
        for (String each : GUARDED) {
            peerWrites(PREFIX + kind(each).key(), golden(each));
            Snapshot now = member.read(Opening.SCOPE, Opening.within(60));
            assertRead(now, kind(each), golden(each));
        }
    }

    private static void assertRead(Snapshot seen, EntryKind kind, String text) {
        assertThat(seen.entry(kind).map(Entry::text)).contains(text);
    }

    /** Fails unless the key holds this text. */
    protected final void assertHolds(String key, String text) {
        assertThat(stored(PREFIX + key)).as(key).isEqualTo(text);
    }
}
