package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.archive.UnarchivedWal;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs pg_rewind, but only against a leader that has checkpointed on its timeline. */
public final class Rewinder {
    private static final Logger log = LoggerFactory.getLogger(Rewinder.class);

    /** It goes by the number alone, and then does nothing. */
    private static final String SAME_NUMBER = "are on the same timeline";

    private static final String NOT_REQUIRED = "no rewind required";

    /**
     * libpq's own text. Before version 14, a rejection begins with its severity, in any language.
     */
    private static final Pattern NOT_CONNECTED =
            Pattern.compile(
                    "(?m)^pg_rewind: (error|fatal): (connection to server|could not connect to server"
                            + "|[^ :]+:  )");

    private static final Pattern ERROR = Pattern.compile("(?m)^pg_rewind: (error|fatal): ");
    private static final int MAX_ERROR_LENGTH = 600;

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ConfigFiles files;
    private final Stopper stopper;
    private final UnarchivedWal unarchived;
    private final ArchiveMonitor archive;
    private final DivergedWal diverged;
    private final HalfRewound halfRewound;
    private final PrivateTimeline privateTimeline;
    private final PgRewind pgRewind;

    public Rewinder(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            MemberFiles memberFiles,
            ConfigFiles files,
            Stopper stopper,
            UnarchivedWal unarchived,
            ArchiveMonitor archive,
            DivergedWal diverged,
            StoppedSettings settings) {
        this.installation = installation;
        this.tracker = tracker;
        this.files = files;
        this.stopper = stopper;
        this.unarchived = unarchived;
        this.archive = archive;
        this.diverged = diverged;
        this.halfRewound = new HalfRewound(installation);
        this.privateTimeline = new PrivateTimeline(installation, tracker, files, halfRewound);
        this.pgRewind =
                new PgRewind(
                        installation,
                        tracker,
                        memberFiles,
                        files,
                        settings,
                        halfRewound,
                        privateTimeline);
    }

    public ActionResult rewind(Member leader, Cancellation cancellation) {
        if (leader.connUrl().isEmpty()) {
            return new ActionResult.NotYet(leader.name() + " has no conn_url in its member key");
        }
        ActionResult stopped =
                stopper.stop(StopMode.FAST, false, Optional.empty(), p -> {}, cancellation);
        if (!stopped.succeeded()) {
            return stopped;
        }
        if (halfRewound.underWay()) {
            return new ActionResult.NotYet("an earlier pg_rewind is still running on this member");
        }
        // pg_rewind fails if a file disappears that it has listed.
        archive.suspend(cancellation);
        unarchived.beforeReplacement(cancellation);
        try {
            LeaderProbe probe = new LeaderProbe(installation.get().config(), leader);
            LeaderProbe.Readiness readiness = probe.readiness();
            // Before its checkpoint a new primary's control file still shows the old timeline.
            if (!readiness.writable() || !readiness.checkpointed()) {
                return postponed("Waiting for checkpoint on " + leader.name() + " before rewind");
            }
            Optional<String> unreadable = probe.unreadableFile(readiness.login());
            if (unreadable.isPresent()) {
                // After a failure the data may be removed, and a base backup needs that file too.
                return postponed(
                        "%s; on %s, move that file out of the data directory, or let PostgreSQL read it"
                                .formatted(unreadable.get(), leader.name()));
            }
            diverged.keep(leader, cancellation);
            if (cancellation.cancelled()) {
                return new ActionResult.Cancelled();
            }
            // A former primary's file lacks restore_command, which pg_rewind looks for there.
            files.write(
                    Role.REPLICA,
                    Recovery.standbyOf(
                            Optional.of(
                                    new Upstream(leader.name(), leader.connUrl().orElseThrow()))));
            String source = leader.name() + " " + probe.branch();
            Optional<ActionResult> unprepared = prepare(leader, source, cancellation);
            if (unprepared.isPresent()) {
                return unprepared.get();
            }
            boolean marked = halfRewound.present();
            Commands.Result result = pgRewind.run(leader, source, readiness.login(), cancellation);
            logResult(result);
            if (result.ok()) {
                unarchived.afterRewind();
                writeRecord(probe, readiness, leader);
                return outcome(leader, source, result, marked);
            }
            if (cancellation.cancelled()) {
                return new ActionResult.Cancelled();
            }
            // A failed rewind may lead to the removal of the data directory.
            return NOT_CONNECTED.matcher(result.output()).find()
                    ? postponed(
                            "pg_rewind could not connect to %s; retrying: %s"
                                    .formatted(leader.name(), error(result)))
                    : failure(leader, error(result) + damage());
        } catch (HalfRewound.Unmarked | UserFiles.ProtectedDirectory e) {
            log.error("{}", e.getMessage());
            return new ActionResult.NotYet(e.getMessage());
        } catch (SQLException e) {
            return postponed("could not query " + leader.name() + ": " + e.getMessage());
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return new ActionResult.Failed("could not run pg_rewind: " + ErrorText.of(e));
        }
    }

    private static void logResult(Commands.Result result) {
        log.info("pg_rewind exit code={}", result.code());
        log.info(" output={}", result.output().strip());
    }

    /**
     * The rewound server opens at the leader's insert position. At the start of a page, that is
     * after the page header, and only the next record gets replay there.
     */
    private static void writeRecord(
            LeaderProbe probe, LeaderProbe.Readiness readiness, Member leader) {
        try {
            probe.writeRecord(readiness.login());
        } catch (SQLException e) {
            log.warn(
                    "could not write a WAL record on {}: {}; this member may accept no connections"
                            + " until the leader's next write",
                    leader.name(),
                    e.getMessage());
        }
    }

    /**
     * Moves to a private timeline if pg_rewind needs that.
     *
     * @return how the action ends, if pg_rewind cannot run
     */
    private Optional<ActionResult> prepare(Member leader, String source, Cancellation cancellation)
            throws IOException, SQLException {
        if (halfRewound.present() && !privateTimeline.isMarked()) {
            // No local WAL says which pages came from the earlier source, so they would stay.
            return halfRewound.beganFrom(source)
                    ? Optional.empty()
                    : Optional.of(
                            new ActionResult.Failed(
                                    "cannot rewind from %s: pg_rewind was interrupted under an earlier primary; reinitialize this member"
                                            .formatted(leader.name())));
        }
        Divergence divergence = new Divergence(installation, tracker);
        int local =
                new LocalPositions(installation, tracker)
                        .stopped()
                        .map(LocalPositions.Position::timeline)
                        .orElse(0);
        LeaderProbe.Timelines there =
                new LeaderProbe(installation.get().config(), leader).timelinesWithHistory(local);
        Optional<String> backward = divergence.backwardHistory(local, there);
        if (backward.isPresent()) {
            return Optional.of(
                    new ActionResult.Failed(
                            "cannot rewind from %s: %s; reinitialize this member"
                                    .formatted(leader.name(), backward.get())));
        }
        if (!halfRewound.present()) {
            if (!divergence.needsPrivateTimeline(there)) {
                return Optional.empty();
            }
            try {
                privateTimeline.mark();
            } catch (IOException e) {
                String reason =
                        "postponing pg_rewind: could not write %s: %s"
                                .formatted(halfRewound.file(), ErrorText.of(e));
                log.error("{}", reason);
                return Optional.of(new ActionResult.NotYet(reason));
            }
        }
        return privateTimeline
                .moveAbove(there.timeline(), cancellation)
                .map(
                        reason ->
                                cancellation.cancelled()
                                        ? new ActionResult.Cancelled()
                                        : new ActionResult.Failed(
                                                "could not replay the local WAL before pg_rewind: "
                                                        + reason));
    }

    /**
     * pg_rewind also exits with 0 when it has done nothing.
     *
     * @param marked the data directory could not be started before this run
     */
    private ActionResult outcome(
            Member leader, String source, Commands.Result result, boolean marked)
            throws IOException {
        boolean skipped = result.output().contains(NOT_REQUIRED);
        if (skipped && marked && !halfRewound.present()) {
            halfRewound.begin(source);
        }
        return skipped && (marked || result.output().contains(SAME_NUMBER))
                ? new ActionResult.Failed(
                        "could not rewind from "
                                + leader.name()
                                + ": pg_rewind did not find where the timelines diverged;"
                                + " reinitialize this member")
                : new ActionResult.Succeeded();
    }

    /** The first error has the cause, such as the name of a missing WAL segment. */
    private static String error(Commands.Result result) {
        Matcher first = ERROR.matcher(result.output());
        String text =
                first.find()
                        ? SqlErrors.oneLine(result.output().substring(first.start()))
                        : result.lastLine();
        return text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH));
    }

    private String damage() throws IOException {
        return halfRewound.present() && !privateTimeline.isMarked()
                ? "; pg_rewind has already changed files, so reinitialize this member"
                : "";
    }

    private static ActionResult postponed(String reason) {
        log.info("{}", reason);
        return new ActionResult.NotYet(reason);
    }

    private ActionResult failure(Member leader, String reason) {
        try {
            if (new LeaderProbe(installation.get().config(), leader).readiness().writable()) {
                return new ActionResult.Failed(
                        "Failed to rewind from healthy primary: " + leader.name() + ": " + reason);
            }
        } catch (SQLException e) {
            log.warn("could not query the leader after pg_rewind failed: {}", e.getMessage());
        }
        String why = "Failed to rewind because primary " + leader.name() + " become unreachable";
        log.error("{}: {}", why, reason);
        boolean damaged =
                installation.get().controlCache().data().filter(ControlData::rewindable).isEmpty();
        return damaged ? new ActionResult.Failed(why) : new ActionResult.NotYet(why);
    }
}
