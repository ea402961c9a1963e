package io.matriarch.postgres.replication;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.PostmasterTracker;
import java.util.List;
import java.util.regex.Pattern;

/** The processes of a standby, found by their titles. This needs no login. */
record RecoveryProcesses(PostmasterTracker tracker) {
    private static final Pattern STARTUP = Pattern.compile(": startup( |$)");
    private static final Pattern RECEIVER =
            Pattern.compile(
                    "^postgres: ([^(\\[]+: )?walreceiver( +(streaming|restarting|idle|waiting).*| *)$");
    private static final Pattern WRITER =
            Pattern.compile("^postgres: ([^(\\[]+: )?background writer *$");
    private static final Pattern BLOCKED_STARTUP = Pattern.compile(": startup .*waiting *$");
    private static final String CLIENT = "(\\(\\d+\\)|\\[local]) ";
    private static final Pattern BLOCKED_CLIENT = Pattern.compile(CLIENT + ".* waiting *$");
    private static final Pattern RUNNING_TRANSACTION =
            Pattern.compile(
                    "^(?!.*: walsender |.* waiting *$).*" + CLIENT + "(idle in transaction|[A-Z])");

    List<Long> startup() {
        return titled(STARTUP);
    }

    List<Long> receiver() {
        return titled(RECEIVER);
    }

    List<Long> backgroundWriter() {
        return titled(WRITER);
    }

    /** The shell commands that the startup process waits for. */
    List<Long> commands() {
        return startup().stream().flatMap(pid -> ProcFs.children(pid).stream()).toList();
    }

    /** If both replay and clients wait, the transactions that do not wait. */
    List<Long> possibleLockHolders() {
        return titled(BLOCKED_STARTUP).isEmpty() || titled(BLOCKED_CLIENT).isEmpty()
                ? List.of()
                : titled(RUNNING_TRANSACTION);
    }

    private List<Long> titled(Pattern title) {
        return tracker.postmaster().stream()
                .flatMap(postmaster -> ProcFs.children(postmaster.pid()).stream())
                .filter(pid -> title.matcher(ProcFs.title(pid)).find())
                .toList();
    }
}
