package io.matriarch.engine.simulation;

import io.matriarch.conformance.memory.MemoryStore;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Loads a backup into a new DCS, so that each key has the version that it had in the backup. Later
 * writes therefore reuse versions that members have already seen, as after a restore of etcd.
 */
final class DcsBackup {
    private final MemoryStore target;
    private final Function<String, Dcs> connect;
    private final Deadline deadline;
    private final Map<String, Dcs> sessions = new HashMap<>();

    /**
     * @param target an empty DCS
     * @param connect opens a client of the target for the named member
     */
    DcsBackup(MemoryStore target, Function<String, Dcs> connect, Deadline deadline) {
        this.target = target;
        this.connect = connect;
        this.deadline = deadline;
    }

    void load(Snapshot backup) {
        SortedMap<Long, Runnable> writes = new TreeMap<>();
        backup.entries().values().forEach(e -> writes.put(revision(e), () -> write(e, backup)));
        backup.members().forEach((name, e) -> writes.put(revision(e), () -> touch(name, e)));
        long last = writes.isEmpty() ? 0 : writes.lastKey();
        // Each write takes the next revision. So does the deletion of a key that does not exist.
        Runnable skip = () -> target.delete(StoreService.SCOPE, "none");
        for (long revision = 1; revision <= last; revision++) {
            writes.getOrDefault(revision, skip).run();
        }
        sessions.values().forEach(Dcs::close);
    }

    private static long revision(Entry entry) {
        return Long.parseLong(entry.version().token());
    }

    private void write(Entry entry, Snapshot backup) {
        if (entry.kind() == EntryKind.LEADER) {
            sessions.computeIfAbsent(entry.text(), connect).acquire(backup, deadline);
        } else {
            target.put(StoreService.SCOPE, entry.kind().key(), entry.text());
        }
    }

    private void touch(String name, Entry entry) {
        sessions.computeIfAbsent(name, connect)
                .touch(new MemberEntry(name, Value.of(entry.text()), "", ""), deadline);
    }
}
