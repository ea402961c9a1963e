package io.matriarch.postgres.archive;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.replication.ArchiveFacts;
import io.matriarch.engine.replication.ArchivePlan;
import io.matriarch.engine.replication.ArchivePlanner;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.engine.replication.WalSpace;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the facts for the {@link ArchivePlanner} during one run of PostgreSQL in one role. */
final class OutboxRun {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveOutbox.class);

    final OutboxWorker worker;
    final SlotWatch slot = new SlotWatch();

    private final Supplier<Installation> installation;
    private final OutboxFiles files;
    private final String systemId;

    /** The result of the last plan on a primary. The DCS can be older. */
    private Optional<ArchiveProgress> own = Optional.empty();

    private long alteredAt;
    private boolean wasOverridden;
    private long trustedFrom;
    private boolean reportedComplete;

    /**
     * @param serverRuns false when this run has ended
     */
    OutboxRun(Supplier<Installation> installation, BooleanSupplier serverRuns) throws IOException {
        this.installation = installation;
        this.files = new OutboxFiles(installation);
        this.worker = new OutboxWorker(installation, serverRuns);
        this.alteredAt = alteredAt();
        this.systemId =
                ControlFile.head(installation.get())
                        .orElseThrow(() -> new IOException("could not read pg_control"))
                        .systemId();
    }

    /**
     * Makes a plan, and changes the archiver's queue accordingly.
     *
     * @param slot the position of the member's slot; zero if it has none
     * @param idle the worker makes no attempt
     */
    OutboxWorker.Work plan(
            ArchiverState server, WalSegments wal, ClusterView view, Lsn slot, boolean idle)
            throws IOException {
        long current = wal.number(server.position());
        Optional<ArchiveProgress> progress =
                own.or(() -> view.status().archive()).filter(it -> it.systemId().equals(systemId));
        Optional<String> stuck = Optional.empty();
        if (server.primary()) {
            progress = idle ? withFindings(progress, wal) : progress;
            stuck = repairQueue(server, wal, progress);
        }
        ArchiveFacts.Segments segments = segments(server);
        ArchiveFacts facts =
                new ArchiveFacts(
                        systemId,
                        wal,
                        current,
                        server.primary()
                                ? primary(server, wal, segments)
                                : ArchiveFacts.Standby.in(view, installation.get().memberName()),
                        progress,
                        slot.isZero() ? current : wal.number(slot),
                        room(server, segments),
                        segments);
        ArchivePlan plan = ArchivePlanner.plan(facts);
        for (String name : plan.dequeued()) {
            files.dequeue(name);
        }
        own = plan.progress();
        if (own.isPresent()) {
            followUp(own.get(), wal, progress.isEmpty(), idle);
        }
        return new OutboxWorker.Work(
                facts,
                plan,
                isOverridden(server) ? configuredCommand() : server.command(),
                stuck,
                server.primary()
                        ? OptionalLong.of(isOverridden(server) ? 0 : server.archivedFiles())
                        : progress.stream().mapToLong(it -> it.position().end().bytes()).findAny());
    }

    /** The position before which the slot must keep no WAL, whatever the archive has. */
    Lsn limit(ArchiverState server) throws IOException {
        long room = room(server, segments(server)) * server.segmentSize();
        return new Lsn(Math.max(0, server.position().bytes() - room));
    }

    private long room(ArchiverState server, ArchiveFacts.Segments segments) throws IOException {
        FileStore disk = Files.getFileStore(files.wal());
        WalSpace space =
                new WalSpace(
                        disk.getTotalSpace(),
                        disk.getUsableSpace(),
                        segments.present().size() * server.segmentSize(),
                        server.maxWalSize(),
                        server.slotLimit());
        return space.room() / server.segmentSize();
    }

    private ArchiveFacts.Segments segments(ArchiverState server) throws IOException {
        // A segment that the worker has queued must be seen in the queue, if it is seen here.
        ArchiveFacts.Segments all = files.segments(Set.copyOf(worker.segments.archived));
        all.present().removeAll(worker.segments.overwritten);
        all.queued().retainAll(all.present());
        if (!server.primary() && server.mode().equals("always")) {
            all.queued().clear(); // PostgreSQL keeps and archives them.
        }
        return all;
    }

    /**
     * A command such as {@code true} loses each segment that the archiver reports as archived. It
     * may have been set and reset since the last plan.
     */
    private ArchiveFacts.Primary primary(
            ArchiverState server, WalSegments wal, ArchiveFacts.Segments segments) {
        long altered = alteredAt();
        if (wasOverridden || isOverridden(server) || isReadable() && altered != alteredAt) {
            trustedFrom =
                    segments.queued().stream()
                            .filter(name -> WalSegments.timelineOf(name) == server.timeline())
                            .mapToLong(wal::number)
                            .reduce(wal.number(server.position()), Math::min);
        }
        alteredAt = altered;
        wasOverridden = isOverridden(server);
        return new ArchiveFacts.Primary(
                trustedFrom, server.command().isBlank() && !isOverridden(server), isReadable());
    }

    /** The time of the last ALTER SYSTEM. */
    private long alteredAt() {
        return installation
                .get()
                .dataPath()
                .resolve("postgresql.auto.conf")
                .toFile()
                .lastModified();
    }

    /** Only with a {@code restore_command} can the daemon tell what the other command does. */
    private boolean isOverridden(ArchiverState server) {
        return server.altered()
                && isReadable()
                && !configuredCommand().isBlank()
                && !configuredCommand().equals(server.command());
    }

    private String configuredCommand() {
        return config().parameters().getOrDefault("archive_command", "");
    }

    private boolean isReadable() {
        return RestoreCommand.of(config()).isPresent();
    }

    private PostgresConfig config() {
        return installation.get().config();
    }

    /** Adds a gap that the worker has found, and removes one that has been accepted. */
    private Optional<ArchiveProgress> withFindings(
            Optional<ArchiveProgress> progress, WalSegments wal) throws IOException {
        Optional<ArchiveProgress> next = progress;
        if (worker.foundGap.isPresent()) {
            next = next.map(it -> it.including(worker.foundGap.get()));
        }
        if (files.takeDismissal(wal.branch().timeline())) {
            Lsn begin = wal.start(wal.firstOwn());
            next =
                    Optional.of(
                            next.orElse(
                                            new ArchiveProgress(
                                                    systemId,
                                                    new WalPosition(wal.branch(), begin),
                                                    Optional.empty()))
                                    .advancedTo(begin)
                                    .withoutGap());
            ArchiveHold.release(installation.get());
            worker.historyChecked = true;
            worker.unknownBefore = OptionalLong.empty();
        } else if (worker.gapBackedUp) {
            next = next.map(ArchiveProgress::withoutGap);
        }
        worker.foundGap = Optional.empty();
        worker.gapBackedUp = false;
        return next;
    }

    /** Returns the file on which the archiver still fails. */
    private Optional<String> repairQueue(
            ArchiverState server, WalSegments wal, Optional<ArchiveProgress> progress)
            throws IOException {
        long first =
                Math.max(
                        wal.firstOwn(),
                        progress.map(it -> wal.number(it.position().end())).orElse(Long.MAX_VALUE));
        for (long number = first; number < wal.number(server.position()); number++) {
            if (files.lacksStatus(wal.name(number))) {
                files.enqueue(wal.name(number));
            }
        }
        Optional<String> stuck = server.refused().filter(files::isQueued);
        if (stuck.isPresent()) {
            List<String> removed =
                    ArchivePlanner.unblock(
                            stuck.get(),
                            files.queue(),
                            server.timeline(),
                            server.command().isBlank());
            for (String name : removed) {
                files.dequeue(name);
                LOG.info(
                        "took {} out of the archiver's queue, because it is of an earlier timeline and the archiver fails on {}",
                        name,
                        stuck.get());
            }
        }
        return stuck.filter(files::isQueued);
    }

    private void followUp(ArchiveProgress progress, WalSegments wal, boolean first, boolean idle) {
        long known =
                wal.number(
                        progress.gap()
                                .map(ArchiveProgress.Gap::from)
                                .orElse(progress.position().end()));
        if (first && isReadable() && known <= wal.firstOwn()) {
            worker.unknownBefore = OptionalLong.of(known);
        }
        if (idle
                && !reportedComplete
                && wal.firstOwn() > 0
                && isReadable()
                && worker.historyChecked
                && worker.unknownBefore.isEmpty()
                && progress.gap().isEmpty()
                && known >= wal.firstOwn()) {
            LOG.info(
                    "checked the WAL archive up to the start of timeline {}",
                    wal.branch().timeline());
            reportedComplete = true;
        }
    }
}
