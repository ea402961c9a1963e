package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.postgres.conf.LastStart;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers a crashed server in single-user mode, so that its WAL has a clean end. */
public final class CrashRecoverer {
    private static final Logger log = LoggerFactory.getLogger(CrashRecoverer.class);
    private static final Duration LIMIT = Duration.ofDays(7);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final Starter starter;

    public CrashRecoverer(
            Supplier<Installation> installation, PostmasterTracker tracker, Starter starter) {
        this.installation = installation;
        this.tracker = tracker;
        this.starter = starter;
    }

    /**
     * @param floor nothing is done if the WAL ends before this position
     */
    public ActionResult recover(Lsn floor, Cancellation cancellation) {
        if (tracker.postmaster().isPresent()) {
            return new ActionResult.Failed("cannot run crash recovery: PostgreSQL is running");
        }
        Optional<String> refusal = starter.refusal();
        if (refusal.isPresent()) {
            return new ActionResult.Failed(refusal.get());
        }
        DataDirectory directory = installation.get().directory();
        if (ControlFile.is(installation.get(), ControlFile.State.SHUT_DOWN)) {
            return new ActionResult.Succeeded(); // taking it over was enough
        }
        if (directory.restoredCopy()) {
            return new ActionResult.Failed(
                    "cannot run crash recovery in single-user mode: backup_label exists, so this is"
                            + " a base backup that needs a normal start");
        }
        try {
            Optional<Lsn> end = new CrashedWal(installation).endBefore(floor);
            if (end.isPresent()) {
                return new ActionResult.Failed(
                        "skipped, because the local WAL ends at %s and the cluster has confirmed WAL up to %s"
                                .formatted(end.get(), floor));
            }
        } catch (IOException | IllegalArgumentException e) {
            return new ActionResult.Failed("could not find the end of the WAL: " + ErrorText.of(e));
        }
        log.info("pg_controldata:");
        installation.get().control().forEach((name, value) -> log.info("  {}: {}", name, value));
        try {
            Map<String, String> options = options(installation.get());
            // The recovery's checkpoint would remove segments that a rewind may need, and mark
            // those without a status for the archiver, although they may be incomplete.
            boolean bySize = PostgresFeature.WAL_KEEP_SIZE.isIn(directory.major());
            options.put(bySize ? "wal_keep_size" : "wal_keep_segments", "" + Integer.MAX_VALUE);
            List<String> words = singleUser(installation.get(), options);
            directory.removeRecoverySignals();
            Commands.Result result =
                    installation
                            .get()
                            .commands()
                            .run(words, tracker.staleOwner(), LIMIT, cancellation);
            if (cancellation.cancelled()) {
                return new ActionResult.Cancelled();
            }
            if (!result.ok()) {
                log.error("Crash recovery finished with code={}", result.code());
                log.error(" output={}", result.output().strip());
                return new ActionResult.Failed("crash recovery failed: " + result.lastLine());
            }
            return new ActionResult.Succeeded();
        } catch (IOException e) {
            return new ActionResult.Failed("could not run crash recovery: " + ErrorText.of(e));
        }
    }

    static List<String> singleUser(Installation installation, Map<String, String> options) {
        List<String> words = new ArrayList<>();
        words.add(installation.tool("postgres"));
        words.add("--single");
        words.add("-D");
        words.add(installation.config().dataDir());
        options.forEach(
                (name, value) -> {
                    words.add("-c");
                    words.add(name + "=" + value);
                });
        words.add("template1");
        return words;
    }

    static Map<String, String> options(Installation installation) throws IOException {
        return options(
                ServerFiles.read(installation.dataPath().resolve("postmaster.opts")).orElse(""));
    }

    /** What the last start was given; archiving on but failing keeps all WAL where it is. */
    public static Map<String, String> options(String postmasterOpts) {
        Map<String, String> options = new TreeMap<>(LastStart.parse(postmasterOpts).options());
        // Java cannot pass such bytes to a program. The configuration files apply instead.
        options.values().removeIf(value -> !NativeText.CHARSET.newEncoder().canEncode(value));
        options.put("archive_mode", "on");
        options.put("archive_command", "false");
        return options;
    }
}
