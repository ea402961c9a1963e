package io.matriarch.postgres.replication;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Upstream;
import io.matriarch.engine.port.WalSource;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches WAL from another standby before a leader election. Each call makes a few seconds of
 * progress.
 *
 * <p>Streaming is tried first. It makes no progress if the source was restarted with a replay
 * backlog, because the source then sends only what it has replayed. Nor does it if the local
 * standby has a backlog, because it starts no WAL receiver until that is replayed. In these cases
 * the segments are copied as files.
 */
public final class WalFetcher {
    private static final Logger log = LoggerFactory.getLogger(WalFetcher.class);
    private static final Duration STEP = Duration.ofSeconds(2);

    /** The rewind role has the right to call this variant. */
    private static final String READ =
            "SELECT pg_catalog.pg_read_binary_file(?::text, ?::bigint, ?::bigint, true)";

    private final Supplier<Installation> installation;
    private final MemberFiles memberFiles;
    private final Follower follower;
    private final ReplayBlockers blockers;
    private final WalInstaller installer;
    private final Supplier<Optional<PostgresStatus>> observer;
    private Optional<WalDownload> download = Optional.empty();

    /**
     * @param observer returns the current status of the local server
     */
    public WalFetcher(
            Supplier<Installation> installation,
            MemberFiles memberFiles,
            Follower follower,
            ReplayBlockers blockers,
            WalInstaller installer,
            Supplier<Optional<PostgresStatus>> observer) {
        this.installation = installation;
        this.memberFiles = memberFiles;
        this.follower = follower;
        this.blockers = blockers;
        this.installer = installer;
        this.observer = observer;
    }

    public ActionResult fetch(Member source, WalPosition target, Cancellation cancellation) {
        String remark;
        try {
            remark = step(source, target, cancellation);
        } catch (IOException | SQLException | IllegalArgumentException e) {
            download = Optional.empty();
            memberFiles.walFetch().discardDownload();
            remark = "could not copy WAL from " + source.name() + ": " + ErrorText.of(e);
        }
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        Optional<WalPosition> local = localEnd();
        if (local.filter(wal -> hasReached(wal, target)).isPresent()) {
            return new ActionResult.Succeeded();
        }
        return new ActionResult.NotYet(
                "%s has WAL up to %s, this member up to %s; %s"
                        .formatted(
                                source.name(),
                                describe(target),
                                local.map(WalFetcher::describe).orElse("an unknown position"),
                                remark));
    }

    /** Returns what to report if the target has not been reached afterwards. */
    private String step(Member source, WalPosition target, Cancellation cancellation)
            throws IOException, SQLException {
        Optional<PostgresStatus> status = observer.get().filter(PostgresStatus::inRecovery);
        if (status.flatMap(PostgresStatus::wal).isEmpty()) {
            return "waiting for the local standby to report the end of its WAL";
        }
        WalPosition local = status.get().wal().orElseThrow();
        if (hasReached(local, target)) {
            return "no WAL was missing";
        }
        if (target.branch()
                .shareOf(local)
                .filter(end -> !status.get().replayed().after(end))
                .isEmpty()) {
            return "cannot fetch WAL, because the timelines have diverged";
        }
        if (source.connUrl().isEmpty()) {
            return source.name() + " has no conn_url in its member key";
        }
        boolean copying = download.filter(begun -> begun.matches(local, target)).isPresent();
        if (!copying
                && PostgresFeature.RELOADABLE_PRIMARY_CONNINFO.isIn(
                        installation.get().directory().major())) {
            ActionResult pointed = streamFrom(source, cancellation);
            if (!pointed.succeeded()) {
                return pointed.describe();
            }
            Optional<WalPosition> reached =
                    local.end().after(status.get().replayed())
                            ? awaitUnblocked(target, cancellation)
                            : await(target, cancellation);
            if (!reached.equals(Optional.of(local)) || cancellation.cancelled()) {
                return "streaming the missing WAL";
            }
        }
        return copy(source, local, target, cancellation);
    }

    /** A WAL receiver starts only after all local WAL is replayed, and any record can conflict. */
    private Optional<WalPosition> awaitUnblocked(WalPosition target, Cancellation cancellation) {
        try (ReplayBlockers.Watch watch = blockers.watch(Duration.ZERO)) {
            watch.awaitNoConflict(cancellation);
            return await(target, cancellation);
        }
    }

    private ActionResult streamFrom(Member source, Cancellation cancellation) {
        String url = source.connUrl().orElseThrow();
        memberFiles.walFetch().beginStreaming();
        if (follower.followsWithoutSlot(url)) {
            return new ActionResult.Succeeded();
        }
        return follower.follow(Optional.of(new Upstream(source.name(), url)), cancellation);
    }

    private String copy(
            Member source, WalPosition local, WalPosition target, Cancellation cancellation)
            throws IOException, SQLException {
        if (!target.branch().shareOf(local).equals(Optional.of(local.end()))) {
            return "cannot copy WAL, because the local WAL continues past the switchpoint";
        }
        try (Connection connection = connect(source.connUrl().orElseThrow())) {
            WalSource files = (name, offset, length) -> read(connection, name, offset, length);
            if (download.filter(begun -> begun.matches(local, target)).isEmpty()) {
                download =
                        Optional.of(
                                new WalDownload(installation, memberFiles, files, local, target));
            }
            long deadline = System.nanoTime() + STEP.toNanos();
            if (!download.get()
                    .download(
                            files,
                            () -> System.nanoTime() - deadline < 0 && !cancellation.cancelled())) {
                return "copying the missing WAL segments";
            }
        }
        Optional<PostgresStatus> status = observer.get().filter(PostgresStatus::inRecovery);
        if (status.isEmpty()) {
            return "the local standby is not responding";
        }
        WalDownload complete = download.get();
        download = Optional.empty();
        complete.verify(status.get().replayed());
        ActionResult installed = installer.install(complete, local, target, cancellation);
        if (!installed.succeeded()) {
            return "restart of the local standby: " + installed.describe();
        }
        log.info("copied WAL from {} up to {}", source.name(), describe(target));
        await(target, cancellation);
        return "scanning the copied WAL";
    }

    private static byte[] read(Connection source, String name, long offset, int length)
            throws IOException {
        try (PreparedStatement statement = source.prepareStatement(READ)) {
            statement.setString(1, "pg_wal/" + name);
            statement.setLong(2, offset);
            statement.setLong(3, length);
            try (ResultSet row = statement.executeQuery()) {
                byte[] bytes = row.next() ? row.getBytes(1) : null;
                if (bytes == null) {
                    throw new IOException("it has no file pg_wal/" + name);
                }
                return bytes;
            }
        } catch (SQLException e) {
            throw new IOException(ErrorText.of(e), e);
        }
    }

    /** Both roles may read files, but pg_hba.conf may admit only one of them from other hosts. */
    private Connection connect(String url) throws SQLException {
        PostgresConfig config = installation.get().config();
        try {
            return Sql.monitor(Addresses.remote(config, url, Addresses.rewind(config)));
        } catch (SQLException e) {
            if (Sql.connectionLost(e) || Addresses.rewind(config).equals(config.superuser())) {
                throw e;
            }
            log.debug("could not connect to {} with the rewind role: {}", url, e.getMessage());
            return Sql.monitor(Addresses.remote(config, url, config.superuser()));
        }
    }

    /** Waits one step for the target, and returns the local end of WAL. */
    private Optional<WalPosition> await(WalPosition target, Cancellation cancellation) {
        long deadline = System.nanoTime() + STEP.toNanos();
        while (true) {
            Optional<WalPosition> local = localEnd();
            if (local.filter(wal -> hasReached(wal, target)).isPresent()
                    || System.nanoTime() - deadline >= 0
                    || !cancellation.tick()) {
                return local;
            }
        }
    }

    private Optional<WalPosition> localEnd() {
        return observer.get().flatMap(PostgresStatus::wal);
    }

    static boolean hasReached(WalPosition local, WalPosition target) {
        return !target.end().after(local.end())
                && local.branch().shareOf(target).equals(Optional.of(target.end()));
    }

    private static String describe(WalPosition wal) {
        return wal.end() + " on timeline " + wal.branch().timeline();
    }
}
