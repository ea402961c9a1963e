package io.matriarch.dcs.library;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All entries and sessions of a scope, which the store keeps as one value. Only a draft from {@link
 * #next} is modified, by one thread and before it is sent.
 */
final class Document {
    /** How many write ids are kept, to decide the outcome of a write whose reply was lost. */
    static final int WRITES_KEPT = 32;

    /** The entries whose changes must reach the listener (N1). */
    private static final Set<String> WATCHED =
            Set.of(
                    EntryKind.LEADER.key(),
                    EntryKind.CONFIG.key(),
                    EntryKind.FAILOVER.key(),
                    EntryKind.SYNC.key());

    /** An entry. Its version is the id of the write that set it. */
    record Item(String text, String version, Optional<String> session) {}

    /** A session. Its heartbeat is the id of the write that last renewed it. */
    record Session(String heartbeat, Duration ttl) {}

    /** The number of writes so far. A purge does not reset it. */
    long revision;

    /** The revision at which the leader key was last created. */
    long epoch;

    /** The id of the last write that changed a watched entry. */
    String watchedChange = "";

    /** The ids of the last writes, the newest first. */
    final List<String> writes = new ArrayList<>();

    final SortedMap<String, Session> sessions = new TreeMap<>();

    /** By their keys below the scope's path. */
    final SortedMap<String, Item> items = new TreeMap<>();

    /** Returns a draft of the document that the write with this id will store. */
    Document next(String writeId) {
        Document draft = new Document();
        draft.revision = revision + 1;
        draft.epoch = epoch;
        draft.watchedChange = watchedChange;
        draft.writes.add(writeId);
        draft.writes.addAll(writes.subList(0, Math.min(writes.size(), WRITES_KEPT - 1)));
        draft.sessions.putAll(sessions);
        draft.items.putAll(items);
        return draft;
    }

    String writeId() {
        return writes.get(0);
    }

    /** The id of the write that made a revision, if this document still lists it. */
    Optional<String> writeIdOf(long earlierRevision) {
        long age = revision - earlierRevision;
        return age >= 0 && age < writes.size()
                ? Optional.of(writes.get((int) age))
                : Optional.empty();
    }

    Optional<Item> get(String key) {
        return Optional.ofNullable(items.get(key));
    }

    /** Writes an entry that is bound to no session. */
    void put(String key, String text) {
        items.put(key, new Item(text, writeId(), Optional.empty()));
        changed(key);
    }

    /** Writes an entry of a session, unless it is unchanged (M3). */
    void bind(String key, String text, String session) {
        boolean sameText = get(key).filter(item -> item.text().equals(text)).isPresent();
        if (!sameText) {
            changed(key);
        }
        if (!sameText || !items.get(key).session().equals(Optional.of(session))) {
            items.put(key, new Item(text, writeId(), Optional.of(session)));
        }
    }

    void remove(String key) {
        if (items.remove(key) != null) {
            changed(key);
        }
    }

    /** Removes a session and the entries that are bound to it. */
    void endSession(String session) {
        sessions.remove(session);
        for (String key : List.copyOf(items.keySet())) {
            if (items.get(key).session().equals(Optional.of(session))) {
                remove(key);
            }
        }
    }

    void clear() {
        sessions.clear();
        List.copyOf(items.keySet()).forEach(this::remove);
    }

    private void changed(String key) {
        if (WATCHED.contains(key)) {
            watchedChange = writeId();
        }
    }

    /** Leaves out the keys of no known kind (R5). */
    Snapshot snapshot(long sentAt) {
        Map<EntryKind, Entry> entries = new EnumMap<>(EntryKind.class);
        SortedMap<String, Entry> members = new TreeMap<>();
        for (String key : items.keySet()) {
            Optional<EntryKind> kind = EntryKind.ofKey(key);
            if (kind.isEmpty()) {
                continue;
            }
            Item item = items.get(key);
            Entry entry =
                    new Entry(kind.get(), item.text(), new Version(item.version()), item.session());
            if (kind.get() == EntryKind.MEMBER) {
                members.put(key.substring(EntryKind.MEMBER.key().length()), entry);
            } else {
                entries.put(kind.get(), entry);
            }
        }
        return new Snapshot(entries, members, sentAt);
    }
}
