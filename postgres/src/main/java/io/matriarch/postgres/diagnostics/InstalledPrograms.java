package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Finds out whether a package update has replaced the programs of the running server. Until then, a
 * check only reads /proc. Calls must not overlap.
 */
final class InstalledPrograms {
    /** A restart can be pending for weeks. Programs that cannot start are checked in each call. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private Optional<Fault> fault = Optional.empty();
    private long checkedAt;

    InstalledPrograms(Supplier<Installation> installation, PostmasterTracker tracker) {
        this.installation = installation;
        this.tracker = tracker;
    }

    /** The postmaster, if its programs were replaced. */
    static Optional<ServerProcess> outdatedServer(PostmasterTracker tracker) {
        return tracker.lastSeen().filter(server -> ProcFs.isExecutableDeleted(server.pid()));
    }

    Optional<Fault> fault() {
        if (outdatedServer(tracker).isEmpty()) {
            fault = Optional.empty();
        } else if (fault.filter(it -> it.kind() == Fault.Kind.REPLACED_PROGRAMS).isEmpty()
                || System.nanoTime() - checkedAt >= INTERVAL.toNanos()) {
            fault = Optional.of(examine(installation.get()));
            checkedAt = System.nanoTime();
        }
        return fault;
    }

    /** Runs the program that the next start would run. */
    static Fault examine(Installation installation) {
        String program = installation.tool("postgres");
        Commands.Result version;
        try {
            version = installation.runTool("postgres", List.of("--version"));
        } catch (IOException e) {
            return unusable("could not run \"%s\": %s".formatted(program, ErrorText.of(e)));
        }
        if (!version.ok()) {
            return unusable("could not run \"%s\": %s".formatted(program, version.lastLine()));
        }
        String installed = "\"%s\" is now %s".formatted(program, version.lastLine());
        int major = installation.directory().major();
        return DataDirectory.majorIn(version.output()).equals(OptionalInt.of(major))
                ? Fault.of(Fault.Kind.REPLACED_PROGRAMS, SqlErrors.oneLine(installed))
                : unusable(installed + ", but the data is of version " + major);
    }

    private static Fault unusable(String evidence) {
        return Fault.of(Fault.Kind.UNUSABLE_PROGRAMS, SqlErrors.oneLine(evidence));
    }
}
