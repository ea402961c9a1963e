package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.server.WalDirectory;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Transactions that are open at the target keep their exclusive locks, so pg_dump would wait for
 * ever.
 *
 * @param since the first lock record of these transactions, if it is still in pg_wal
 * @param commitsSince whether any transaction has committed between that record and the target
 */
record HeldLocks(Optional<Lsn> since, boolean commitsSince) {
    private static final String LOCKS =
            "SELECT 'db ' || database || ' rel ' || relation FROM pg_catalog.pg_locks WHERE mode = 'AccessExclusiveLock' AND locktype = 'relation' AND granted";
    private static final Pattern RECORD =
            Pattern.compile("lsn: (\\p{XDigit}+/\\p{XDigit}+),.*desc: LOCK (.*)");
    private static final Pattern LOCK = Pattern.compile("xid (\\d+) (db \\d+ rel \\d+)");
    private static final long SEARCHED_BYTES = 256L << 20;

    /** Empty if the paused server holds no such lock. */
    static Optional<HeldLocks> of(SideServer server, int timeline, Lsn position)
            throws IOException, SQLException {
        Set<String> held;
        try (Connection connection = server.connect()) {
            held = Set.copyOf(Sql.column(connection, LOCKS));
        }
        if (held.isEmpty()) {
            return Optional.empty();
        }
        WalDirectory wal = WalDirectory.read(server.data());
        WalDirectory.Timeline branch = WalDirectory.timeline(server.data(), timeline);
        // pg_waldump reads the files of only one timeline.
        String owner = wal.segmentName(branch, position.bytes() - 1).substring(0, 8);
        Lsn start =
                wal
                        .segments(branch, new Lsn(Math.max(0, position.bytes() - SEARCHED_BYTES)))
                        .stream()
                        .filter(it -> wal.segmentName(branch, it.bytes()).startsWith(owner))
                        .findFirst()
                        .orElse(position);
        Optional<Lsn> since = firstLock(dump(server, owner, "Standby", start, position), held);
        if (since.isEmpty()) {
            return Optional.of(new HeldLocks(since, true));
        }

        return Optional.of(
                new HeldLocks(
                        since,
                        !dump(server, owner, "Transaction", since.get(), position).isEmpty()));
    }

    /** The lock and commit records. WAL that cannot be read counts as a commit. */
    private static String dump(SideServer server, String timeline, String manager, Lsn from, Lsn to)
            throws IOException {
        return server.programs()
                .query(
                        List.of(
                                "/bin/sh",
                                "-c",
                                "{ \"$@\" || echo 'desc: COMMIT'; } | grep -E -m 20000 'desc: (LOCK|COMMIT|PREPARE)'; true",
                                "sh",
                                server.programs().instance().tool("pg_waldump"),
                                "--path=" + WalDirectory.path(server.data()),
                                "--timeline=" + Integer.parseInt(timeline, 16),
                                "--rmgr=" + manager,
                                "--start=" + from,
                                "--end=" + to));
    }

    /** The last transaction that has locked a relation is the one that holds it. */
    static Optional<Lsn> firstLock(String dump, Set<String> held) {
        Map<String, Lsn> firstOfTransaction = new HashMap<>();
        Map<String, String> holders = new HashMap<>();
        for (Matcher record = RECORD.matcher(dump); record.find(); ) {
            for (Matcher lock = LOCK.matcher(record.group(2)); lock.find(); ) {
                firstOfTransaction.putIfAbsent(lock.group(1), Lsn.parse(record.group(1)));
                holders.put(lock.group(2), lock.group(1));
            }
        }
        return held.stream()
                .filter(holders::containsKey)
                .map(relation -> firstOfTransaction.get(holders.get(relation)))
                .min(Lsn::compareTo);
    }

    String warning() {
        return "Warning: a transaction that is open at the target, such as a DROP TABLE, holds exclusive locks, so pg_dump would hang on its tables. "
                + since.map(
                                lsn ->
                                        "To stop before those locks, use: --to-lsn "
                                                + lsn
                                                + " --exclusive")
                        .orElse("Choose a target before that transaction began.");
    }
}
