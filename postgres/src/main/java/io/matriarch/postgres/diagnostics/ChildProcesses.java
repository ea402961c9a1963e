package io.matriarch.postgres.diagnostics;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.PostmasterTracker;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds children of the postmaster by their titles, which PostgreSQL does not translate. */
final class ChildProcesses {
    private static final Pattern ARCHIVER = title("archiver");
    private static final Pattern RECEIVER = title("walreceiver");

    private ChildProcesses() {}

    /** {@code cluster_name} comes before the type of the process. */
    private static Pattern title(String type) {
        return Pattern.compile("postgres: (.+: )?" + type + "\\b.*");
    }

    static Optional<Long> archiver(PostmasterTracker tracker) {
        return find(tracker, ARCHIVER);
    }

    static Optional<Long> walReceiver(PostmasterTracker tracker) {
        return find(tracker, RECEIVER);
    }

    private static Optional<Long> find(PostmasterTracker tracker, Pattern title) {
        return tracker.lastSeen().stream()
                .flatMap(postmaster -> ProcFs.children(postmaster.pid()).stream())
                .filter(pid -> title.matcher(ProcFs.title(pid)).matches())
                .findFirst();
    }
}
