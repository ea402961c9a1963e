package io.matriarch.postgres.bootstrap;

import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a recovery gets on. It may take days, but a restore_command that hangs would hold up the
 * cluster for ever.
 *
 * <p>Signs of life are the WAL file in the server's title, the file that is being fetched, and the
 * time that the server's own processes have computed, in whole seconds: idle ones need hours for
 * one. What the restore_command computes counts for nothing: it may try in vain.
 */
final class RecoveryPace {
    private static final Logger log = LoggerFactory.getLogger(RecoveryPace.class);
    private static final Duration USUAL = Duration.ofMinutes(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** Where PostgreSQL has the command put what it fetches. */
    private static final String FETCHED = "pg_wal/RECOVERYXLOG";

    private static final int TICKS_PER_SECOND = 100;

    /** Fields of a process's stat, counted from its state. */
    private static final int USER_TIME = 11;

    private static final int SYSTEM_TIME = 12;

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final Duration patience;
    private String signs = "";
    private long changed = System.nanoTime();
    private long looked = changed;
    private boolean told;

    /**
     * @param patience with a recovery that gives no sign of life; zero for the usual one
     */
    RecoveryPace(
            Supplier<Installation> installation, PostmasterTracker tracker, Duration patience) {
        this.installation = installation;
        this.tracker = tracker;
        this.patience = patience.isZero() ? USUAL : patience;
    }

    /** Looks at most once a second. */
    boolean stuck() {
        long now = System.nanoTime();
        if (now - looked < BETWEEN_LOOKS.toNanos()) {
            return false;
        }
        looked = now;
        String seen = signs();
        if (!seen.equals(signs)) {
            signs = seen;
            changed = now;
            told = false;
        }
        Duration still = Duration.ofNanos(now - changed);
        if (!told && still.compareTo(patience.dividedBy(5)) > 0) {
            told = true;
            log.warn(
                    "recovery has made no progress for {} s and will be aborted after {} s; check"
                            + " whether restore_command hangs",
                    still.toSeconds(),
                    patience.toSeconds());
        }
        return still.compareTo(patience) > 0;
    }

    private String signs() {
        StringBuilder text = new StringBuilder();
        long ticks = 0;
        Optional<ServerProcess> server = tracker.postmaster();
        try {
            for (long child : server.map(s -> ProcFs.children(s.pid())).orElse(List.of())) {
                String title = ProcFs.title(child);
                text.append(title.contains("startup") ? title : "");
                ticks += ProcFs.text(ProcFs.of(child, "stat")).map(RecoveryPace::ticks).orElse(0L);
            }
            Path fetched = installation.get().dataPath().resolve(FETCHED);
            text.append(' ').append(Files.exists(fetched) ? Files.size(fetched) : -1);
        } catch (IOException | ProcFs.Unreadable e) {
            log.debug("could not determine the progress of recovery: {}", ErrorText.of(e));
        }
        return text.append(' ').append(ticks / TICKS_PER_SECOND).toString();
    }

    private static long ticks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[SYSTEM_TIME]);
    }
}
