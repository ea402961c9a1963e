package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.util.List;

/** Searches the last WAL before the position of a paused server, with pg_waldump. */
record ReplayedWal(SideServer server, int timeline, Lsn position) {
    private static final long SEARCHED_BYTES = 256L << 20;

    /** The records of a resource manager whose description matches this extended expression. */
    String records(String manager, String description) throws IOException {
        WalDirectory wal = WalDirectory.read(server.data());
        WalDirectory.Timeline branch = WalDirectory.timeline(server.data(), timeline);
        String owner = owner();
        Lsn start =
                wal
                        .segments(branch, new Lsn(Math.max(0, position.bytes() - SEARCHED_BYTES)))
                        .stream()
                        .filter(it -> wal.segmentName(branch, it.bytes()).startsWith(owner))
                        .findFirst()
                        .orElse(position);
        return dump(manager, description, start);
    }

    /** WAL that cannot be read counts as a commit. */
    boolean hasCommitAfter(Lsn start) throws IOException {
        return !dump("Transaction", "COMMIT|PREPARE", start).isEmpty();
    }

    /** The timeline in the name of the last segment. pg_waldump reads only one timeline's files. */
    private String owner() throws IOException {
        return WalDirectory.read(server.data())
                .segmentName(WalDirectory.timeline(server.data(), timeline), position.bytes() - 1)
                .substring(0, 8);
    }

    private String dump(String manager, String description, Lsn start) throws IOException {
        return server.programs()
                .query(
                        List.of(
                                "/bin/sh",
                                "-c",
                                "{ \"$@\" || echo 'desc: COMMIT'; } | grep -E -m 20000 \"$0\"; true",
                                "desc: (" + description + ")",
                                server.programs().installation().get().tool("pg_waldump"),
                                "--path=" + WalDirectory.path(server.data()),
                                "--timeline=" + Integer.parseInt(owner(), 16),
                                "--rmgr=" + manager,
                                "--start=" + start,
                                "--end=" + position));
    }
}
