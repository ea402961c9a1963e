package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.lifecycle.ShutdownCheckpoint;
import io.matriarch.postgres.rewind.LocalPositions.Position;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether the local WAL left the leader's timeline. */
public final class Divergence {
    private static final Logger log = LoggerFactory.getLogger(Divergence.class);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ShutdownCheckpoint checkpoint;
    private final CrashedWal crashedWal;
    private final LocalPositions positions;

    public Divergence(Supplier<Installation> installation, PostmasterTracker tracker) {
        this.installation = installation;
        this.tracker = tracker;
        this.checkpoint = new ShutdownCheckpoint(installation);
        this.crashedWal = new CrashedWal(installation);
        this.positions = new LocalPositions(installation, tracker);
    }

    /**
     * With {@code crash_handover}, this also makes recovery skip a torn record at the leader's
     * switchpoint. It always replaces the history files of abandoned timelines that the server has
     * not reached.
     *
     * @param stop stops a standby that waits for the rest of such a record, or for such a timeline
     */
    public ActionResult check(Member leader, Runnable stop) {
        if (leader.role().filter(role -> role == Role.PRIMARY).isEmpty()
                || leader.connUrl().isEmpty()) {
            return new ActionResult.NotYet(
                    leader.name() + " has not published the primary role and its conn_url yet");
        }
        if (new HalfRewound(installation).present()) {
            return new ActionResult.Divergence(true); // whatever its control file says by now
        }
        Optional<Position> running = positions.running();
        Optional<Position> local = running.or(positions::stopped);
        if (local.isEmpty()) {
            return new ActionResult.NotYet("could not determine the end of the local WAL");
        }
        try {
            LeaderProbe probe = new LeaderProbe(installation.get().config(), leader);
            if (!probe.isPrimary()) {
                return new ActionResult.NotYet(leader.name() + " is still in recovery");
            }
            LeaderProbe.Timelines there = probe.timelines(local.get().timeline());
            boolean left = leftHistory(local.get(), there);
            if (!left && dropAbandonedTargets(local.get(), there, probe, stop)) {
                return check(leader, stop);
            }
            boolean foreign = left || hasForeignHistoryFile(local.get(), there);
            if (!foreign && installation.get().effective().settings().crashHandover()) {
                skipTornRecord(local.get(), there, probe, stop);
            }
            boolean diverged =
                    foreign
                            || (running.isEmpty() && hasWalPastFork(local.get(), there))
                            || (waitsForTornRecord(local.get(), there) && canBeRewound());
            if (diverged) {
                logDivergence(local.get(), there, leader.name());
            }
            return new ActionResult.Divergence(diverged);
        } catch (SQLException | IllegalArgumentException e) {
            return new ActionResult.NotYet(
                    "could not query " + leader.name() + ": " + e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            // A standby that has left the timeline does not get to stream, and is then asked
            // itself.
            log.warn(
                    "could not read the end of the local WAL: {}; trying to follow {} without a"
                            + " rewind",
                    ErrorText.of(e),
                    leader.name());
            return new ActionResult.Divergence(false);
        }
    }

    /**
     * A standby cannot follow the leader while its recovery target is a timeline that the leader
     * has skipped. Without WAL of that timeline, a restart with the leader's history is enough.
     *
     * @return whether it has changed the history files
     */
    private boolean dropAbandonedTargets(
            Position local, LeaderProbe.Timelines there, LeaderProbe probe, Runnable stop)
            throws IOException, SQLException {
        if (abandonedTargets(local, there).isEmpty()) {
            return false;
        }
        String history = probe.historyText(there.timeline());
        if (tracker.postmaster().isPresent()) {
            stop.run();
        }
        // The standby may have received WAL before it stopped.
        List<Integer> abandoned =
                tracker.postmaster().isPresent() ? List.of() : abandonedTargets(local, there);
        for (int timeline : abandoned) {
            new TimelinePlaceholders(installation).replace(timeline);
            TimelinePlaceholders.installHistory(
                    installation.get().files(),
                    installation.get().dataPath(),
                    local.timeline(),
                    there.timeline(),
                    history);
            log.info(
                    "replaced the history file of timeline {}, which the leader has skipped",
                    timeline);
        }
        return !abandoned.isEmpty();
    }

    private List<Integer> abandonedTargets(Position local, LeaderProbe.Timelines there)
            throws IOException {
        Path data = installation.get().dataPath();
        Set<Integer> used = new HashSet<>();
        there.history().forEach(line -> used.add(line.timeline()));
        WalDirectory.fileNames(data).stream()
                .filter(WalDirectory::isSegment)
                .forEach(name -> used.add(WalSegments.timelineOf(name)));
        List<Integer> abandoned = new ArrayList<>();
        for (int timeline = local.timeline() + 1; timeline < there.timeline(); timeline++) {
            if (!used.contains(timeline)
                    && !WalDirectory.timeline(data, timeline).history().isEmpty()) {
                abandoned.add(timeline);
            }
        }
        return abandoned;
    }

    /**
     * Recovery would request the rest of the record from a segment that is not in the leader's
     * history. No server has replayed that record, so it needs no rewind.
     */
    private void skipTornRecord(
            Position local, LeaderProbe.Timelines there, LeaderProbe probe, Runnable stop)
            throws IOException, SQLException {
        Optional<HistoryLine> first = unprotectedForks(local, there).stream().findFirst();
        if (first.isEmpty()
                || crashedWal
                        .tornInLaterSegment(first.get().timeline(), first.get().switchedAt())
                        .isEmpty()) {
            return;
        }
        HistoryLine fork = first.get();
        int next = successor(fork, there);
        String history = probe.historyText(next);
        if (tracker.postmaster().isPresent()) {
            stop.run();
        }
        // The standby may have received the segment before it stopped.
        if (tracker.postmaster().isEmpty() && !crashedWal.hasSegment(next, fork.switchedAt())) {
            crashedWal.beginTimeline(next, history, fork);
            log.info(
                    "skipped the incomplete WAL record at {}, where timeline {} begins",
                    fork.switchedAt(),
                    next);
        }
    }

    private static int successor(HistoryLine fork, LeaderProbe.Timelines there) {
        int next = there.history().indexOf(fork) + 1;
        return next < there.history().size()
                ? there.history().get(next).timeline()
                : there.timeline();
    }

    /** Whether a running standby that has replayed this far cannot follow these timelines. */
    public boolean cannotFollow(int timeline, Lsn replayed, LeaderProbe.Timelines there)
            throws IOException {
        Position local = new Position(timeline, replayed, true);
        return leftHistory(local, there)
                || hasForeignHistoryFile(local, there)
                || waitsForTornRecord(local, there);
    }

    /**
     * Whether the stopped server has diverged in a way that pg_rewind could miss, in whole or in
     * part.
     *
     * @see PrivateTimeline
     */
    boolean needsPrivateTimeline(LeaderProbe.Timelines there) throws IOException {
        Position local =
                positions.stopped().orElseThrow(() -> new IOException("could not read pg_control"));
        if (!leftHistory(local, there)) {
            return hasForeignHistoryFile(local, there)
                    || hasWalPastFork(local, there)
                    || waitsForTornRecord(local, there);
        }
        // Only after the clean shutdown of a primary does pg_control show the end of the WAL.
        return local.recovery() || local.timeline() == there.timeline();
    }

    private void logDivergence(Position local, LeaderProbe.Timelines there, String leader)
            throws IOException {
        log.info("Local timeline={} lsn={}", local.timeline(), local.lsn());
        log.info("primary_timeline={}", there.timeline());
        backwardHistory(local.timeline(), there)
                .ifPresent(reason -> log.warn("cannot follow {}: {}", leader, reason));
        if (isNamesake(local.timeline(), there.history())) {
            log.warn(
                    "timeline {} starts at a different LSN on {} than on this member: two"
                            + " servers were promoted independently and have diverged",
                    local.timeline(),
                    leader);
        }
    }

    /** Why no rewind is possible, if a {@link BackwardHistory} lies between the two servers. */
    Optional<String> backwardHistory(int local, LeaderProbe.Timelines there) throws IOException {
        return BackwardHistory.between(
                        WalDirectory.timeline(installation.get().dataPath(), local),
                        new WalDirectory.Timeline(there.timeline(), there.history()))
                .map(
                        "the history of timeline %d lists a switchpoint that its primary had not reached"
                                ::formatted);
    }

    /** Whether the position itself is outside the leader's history. */
    private boolean leftHistory(Position local, LeaderProbe.Timelines there) throws IOException {
        return isNamesake(local.timeline(), there.history())
                || backwardHistory(local.timeline(), there).isPresent()
                || rewindNeeded(
                        local,
                        there.timeline(),
                        there.history(),
                        () -> checkpoint.end(local.timeline(), local.lsn()));
    }

    /**
     * A standby follows the newest timeline whose history file it has, even if pg_control does not
     * show that timeline yet. It cannot change to a leader that does not descend from it.
     */
    private boolean hasForeignHistoryFile(Position local, LeaderProbe.Timelines there)
            throws IOException {
        int newest = newestTimeline(local.timeline());
        if (newest == local.timeline()) {
            return false;
        }
        boolean known =
                newest == there.timeline()
                        || there.history().stream().anyMatch(line -> line.timeline() == newest);
        return !known || isNamesake(newest, there.history());
    }

    private int newestTimeline(int current) {
        int newest = current;
        while (Files.exists(HistoryFile.of(installation.get().dataPath(), newest + 1))) {
            newest++;
        }
        return newest;
    }

    /**
     * Whether the next start would replay a record that the leader does not have. Recovery reads
     * the old timeline past a switchpoint unless it has that segment of the next timeline.
     */
    private boolean hasWalPastFork(Position local, LeaderProbe.Timelines there) throws IOException {
        for (HistoryLine fork : unprotectedForks(local, there)) {
            if (crashedWal.goesOn(fork.timeline(), fork.switchedAt())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether recovery needs the rest of a record from a segment that the leader has not begun. It
     * requests that segment again and again, and receives nothing meanwhile.
     */
    private boolean waitsForTornRecord(Position local, LeaderProbe.Timelines there)
            throws IOException {
        for (HistoryLine fork : unprotectedForks(local, there)) {
            if (crashedWal
                    .continuation(fork.timeline(), fork.switchedAt())
                    .filter(start -> start.after(there.flushed()))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Without pg_rewind, waiting for the leader is better than staying stopped or deleting the
     * data.
     */
    private boolean canBeRewound() {
        return installation.get().config().usePgRewind()
                && installation
                        .get()
                        .controlCache()
                        .data()
                        .filter(ControlData::rewindable)
                        .isPresent();
    }

    /** The leader's switchpoints at which recovery would read on in the old timeline. */
    private List<HistoryLine> unprotectedForks(Position local, LeaderProbe.Timelines there)
            throws IOException {
        if (!local.recovery()) {
            return List.of(); // The shutdown checkpoint is the last record.
        }
        List<HistoryLine> forks = new ArrayList<>();
        for (HistoryLine fork : there.history()) {
            if (fork.timeline() >= local.timeline()
                    && !crashedWal.hasSegment(successor(fork, there), fork.switchedAt())) {
                forks.add(fork);
            }
        }
        return forks;
    }

    private boolean isNamesake(int timeline, List<HistoryLine> theirs) throws IOException {
        Path file = HistoryFile.of(installation.get().dataPath(), timeline);
        return Files.exists(file)
                && isNamesake(timeline, HistoryFile.parse(HistoryFile.text(file)), theirs);
    }

    /** Two sites may each have made a timeline of one number, and nothing but its begin tells. */
    static boolean isNamesake(int timeline, List<HistoryLine> mine, List<HistoryLine> theirs) {
        Optional<Lsn> here = begin(timeline, mine);
        Optional<Lsn> there = begin(timeline, theirs);
        return here.isPresent() && there.isPresent() && !here.equals(there);
    }

    private static Optional<Lsn> begin(int timeline, List<HistoryLine> history) {
        return history.stream()
                .filter(line -> line.timeline() < timeline)
                .reduce((earlier, later) -> later)
                .map(HistoryLine::switchedAt);
    }

    /** The rule itself. The end of the checkpoint record is asked for only if it matters. */
    static boolean rewindNeeded(
            Position local,
            int leaderTimeline,
            List<HistoryLine> history,
            Supplier<Optional<Lsn>> checkpointEnd) {
        if (local.timeline() >= leaderTimeline) {
            return local.timeline() > leaderTimeline;
        }
        for (HistoryLine line : history) {
            if (line.timeline() > local.timeline()) {
                return true;
            }
            if (line.timeline() == local.timeline()) {
                int compared = local.lsn().compareTo(line.switchedAt());
                if (local.recovery()) {
                    return compared > 0;
                }
                // A former primary's checkpoint record may itself be the last thing before the
                // switch.
                return compared >= 0
                        || checkpointEnd.get().filter(line.switchedAt()::equals).isEmpty();
            }
        }
        return true;
    }
}
