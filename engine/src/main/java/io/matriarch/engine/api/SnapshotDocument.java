package io.matriarch.engine.api;

import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The response of {@code GET /snapshot}: the cluster's keys, as a member has read them.
 *
 * @param path of the keys in the DCS, which identifies the cluster
 * @param fresh whether the DCS was read for this request; otherwise this is the member's last read
 * @param age of that last read, in seconds
 * @param entries the text of each key, by its name below the path
 */
public record SnapshotDocument(
        @Required String path,
        @Required boolean fresh,
        @Required long age,
        @Required Map<String, Object> entries) {
    private static final Version NONE = new Version("");

    public static SnapshotDocument of(String path, boolean fresh, Duration age, Snapshot snapshot) {
        Map<String, Object> entries = new LinkedHashMap<>();
        for (EntryKind kind : EntryKind.values()) {
            snapshot.entry(kind).ifPresent(entry -> entries.put(kind.key(), entry.text()));
        }
        snapshot.members()
                .forEach((name, entry) -> entries.put(EntryKind.MEMBER.key() + name, entry.text()));
        return new SnapshotDocument(path, fresh, age.toSeconds(), entries);
    }

    /** The keys without their versions, so a writer must read the DCS itself. */
    public Snapshot snapshot() {
        return snapshot(entries);
    }

    /** A snapshot of these texts, by their keys below the cluster's path. */
    public static Snapshot snapshot(Map<?, ?> texts) {
        Map<EntryKind, Entry> entries = new EnumMap<>(EntryKind.class);
        SortedMap<String, Entry> members = new TreeMap<>();
        texts.forEach(
                (key, text) -> {
                    Optional<EntryKind> kind = EntryKind.ofKey(String.valueOf(key));
                    if (kind.isEmpty() || !(text instanceof String value)) {
                        return;
                    }
                    Entry entry = new Entry(kind.get(), value, NONE, Optional.empty());
                    if (kind.get() == EntryKind.MEMBER) {
                        members.put(
                                String.valueOf(key).substring(EntryKind.MEMBER.key().length()),
                                entry);
                    } else {
                        entries.put(kind.get(), entry);
                    }
                });
        return new Snapshot(entries, members, 0);
    }
}
