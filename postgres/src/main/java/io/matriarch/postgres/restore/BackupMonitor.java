package io.matriarch.postgres.restore;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.WalCoverage;
import io.matriarch.postgres.os.BackgroundCheck;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the backup repository while this member is the leader. No method blocks, and at most one
 * listing runs at a time. {@link ProgramRunner} ends a tool that hangs. Thread-safe.
 */
public final class BackupMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupMonitor.class);
    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /** Shorter than the grace period of the problems, so that one failure is not reported. */
    private static final Duration INTERVAL_UNTIL_REPAIR = Duration.ofSeconds(20);

    /** Clients of the REST API must not be able to multiply the load on the repository. */
    private static final Duration INTERVAL_ON_REQUEST = Duration.ofSeconds(2);

    private static final int VERSIONS_PER_MAJOR = 10_000;

    private final Supplier<Installation> installation;
    private final Supplier<MemberReport> member;
    private final Supplier<Optional<RestoreConfig>> config;
    private final BackgroundCheck<Void> listing;
    private boolean closed;
    private Cancellation current = new Cancellation();
    private volatile Optional<BackupState> state = Optional.empty();
    private Optional<Subject> subject = Optional.empty();
    private BackupCatalog catalog = newCatalog();

    /** The furthest position at which the server was seen as the primary of the subject. */
    private Lsn flushed = Lsn.ZERO;

    private long listedAt;
    private long phaseSince;

    /** What a listing is valid for. */
    private record Subject(RestoreConfig config, int major, String systemId, int timeline) {}

    public BackupMonitor(
            Supplier<Installation> installation,
            Supplier<MemberReport> member,
            Supplier<Optional<RestoreConfig>> config,
            Executor threads) {
        this.installation = installation;
        this.member = member;
        this.config = config;
        this.listing = new BackgroundCheck<>("the backups", null, threads);
    }

    /** Empty on a standby, without a section {@code restore}, and before the first listing. */
    public Optional<BackupState> state() {
        return state;
    }

    /** Whether the member has a backup tool that can list its backups. */
    public boolean canList() {
        return config.get().filter(it -> it.tool() != RestoreConfig.Tool.COMMAND).isPresent();
    }

    /** Starts a listing if one is due. Call it every few seconds. */
    public void poll() {
        listAfter(state.filter(this::isHealthy).isPresent() ? INTERVAL : INTERVAL_UNTIL_REPAIR);
    }

    /**
     * Completes when the listing that this call has started ends; immediately if it starts none.
     */
    public CompletableFuture<Void> refresh() {
        return listAfter(INTERVAL_ON_REQUEST);
    }

    /** Completes when a listing has ended that began after this call. For authenticated clients. */
    public synchronized CompletableFuture<Void> listNow() {
        return listing.current().thenCompose(previous -> startOrJoin());
    }

    private synchronized CompletableFuture<Void> startOrJoin() {
        listAfter(Duration.ZERO);
        return listing.current();
    }

    private boolean isHealthy(BackupState backups) {
        return backups.canBeTested()
                && !backups.isTooOld()
                && backups.listing().error().isEmpty()
                && backups.listing().deleted().isEmpty()
                && !backups.listing().flaws().nearlyFull()
                && backups.listing().flaws().newTablespaces().isEmpty()
                && !backups.needsFullBackup()
                && backups.listing().missingWal().isEmpty()
                && !(backups.listing().wal() instanceof WalCoverage.Listed wal && wal.unsettled());
    }

    private static BackupCatalog newCatalog() {
        return new BackupCatalog(new WalCoverageCheck(System::nanoTime));
    }

    private synchronized CompletableFuture<Void> listAfter(Duration interval) {
        MemberReport report = member.get();
        Optional<Subject> now = currentSubject(report);
        if (!now.equals(subject)) {
            // A promotion changes the timeline, and a listing for the former one can take minutes.
            current.cancel();
            current = new Cancellation();
            subject = now;
            state = Optional.empty();
            catalog = newCatalog();
            flushed = Lsn.ZERO;
        }
        report.local()
                .flatMap(LocalState::status)
                .ifPresent(it -> flushed = flushed.max(it.position()));
        if (now.isEmpty()
                || closed
                || state.isPresent() && System.nanoTime() - listedAt < interval.toNanos()) {
            return CompletableFuture.completedFuture(null);
        }
        BackupCatalog used = catalog;
        Cancellation cancellation = current;
        Lsn position = flushed;
        return listing.start(
                        () -> {
                            list(now.get(), position, used, cancellation);
                            return null;
                        })
                .copy();
    }

    /** A leader whose PostgreSQL does not respond keeps the subject that it had. */
    private Optional<Subject> currentSubject(MemberReport report) {
        return config.get()
                .filter(any -> report.holdsLease())
                .flatMap(
                        tool ->
                                report.local()
                                        .flatMap(local -> subjectOf(tool, local))
                                        .or(() -> subject));
    }

    private static Optional<Subject> subjectOf(RestoreConfig tool, LocalState local) {
        return local.status()
                .filter(status -> status.timeline() > 0)
                .flatMap(
                        status ->
                                local.systemId()
                                        .map(
                                                id ->
                                                        new Subject(
                                                                tool,
                                                                status.serverVersion()
                                                                        / VERSIONS_PER_MAJOR,
                                                                id,
                                                                status.timeline())));
    }

    private void list(
            Subject cluster, Lsn position, BackupCatalog used, Cancellation cancellation) {
        try {
            ProgramRunner programs =
                    ProgramRunner.ofRestore(
                            installation,
                            "listing for " + installation.get().dataPath(),
                            cancellation);
            WalDirectory.Timeline branch =
                    WalDirectory.timeline(installation.get().dataPath(), cluster.timeline);
            Listing found =
                    used.list(
                            BackupTool.of(cluster.config, programs),
                            backup -> backup.objection(cluster.major, cluster.systemId, branch),
                            tablespaces(),
                            new WalCoverageCheck.Server(
                                    installation.get().dataPath(), branch, position));
            publish(
                    cluster,
                    found,
                    CutoverMark.in(branch, List.of()).stream()
                            .map(CutoverMark::at)
                            .max(Comparator.naturalOrder()));
        } catch (IOException | RuntimeException e) {
            // The output of the backup tool can be anything. The problem reports this error.
            log.debug("could not list the backups", e);
            if (!cancellation.cancelled()) {
                publish(cluster, Listing.unknown(Optional.of(ErrorText.of(e))), Optional.empty());
            }
        }
    }

    private Set<String> tablespaces() throws IOException {
        try (Stream<Path> links = Files.list(installation.get().dataPath().resolve("pg_tblspc"))) {
            return links.filter(Files::isSymbolicLink)
                    .map(link -> link.getFileName().toString())
                    .filter(name -> name.matches("\\d+"))
                    .collect(Collectors.toSet());
        }
    }

    private synchronized void publish(
            Subject cluster, Listing found, Optional<Instant> lastCutover) {
        if (subject.equals(Optional.of(cluster)) && !closed) {
            listedAt = System.nanoTime();
            if (state.filter(last -> last.listing().phase() == found.phase()).isEmpty()) {
                phaseSince = listedAt;
            }
            state =
                    Optional.of(
                            new BackupState(
                                    cluster.config,
                                    Instant.now(),
                                    found,
                                    lastCutover,
                                    Duration.ofNanos(listedAt - phaseSince)));
        }
    }

    /** Terminates the backup tool if it is running. */
    @Override
    public synchronized void close() {
        closed = true;
        current.cancel();
    }
}
