package io.matriarch.postgres.replication;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.rewind.LeaderProbe;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Before this server takes writes in place of another site: has anybody there more of the common
 * WAL? Whoever has is streamed from, though he takes no writes.
 */
public final class SiteCatchUp {
    private static final Logger log = LoggerFactory.getLogger(SiteCatchUp.class);

    /** How long the promotion waits if no server of the primary cluster responds. */
    private static final Duration UNREACHABLE_LIMIT = Duration.ofSeconds(10);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final Supplier<Installation> installation;
    private final Follower follower;
    private final ReplayBlockers blockers;
    private final Executor threads;

    /**
     * @param threads on which all are asked at one time
     */
    public SiteCatchUp(
            Supplier<Installation> installation,
            Follower follower,
            ReplayBlockers blockers,
            Executor threads) {
        this.installation = installation;
        this.follower = follower;
        this.blockers = blockers;
        this.threads = threads;
    }

    /**
     * What a server says of itself.
     *
     * @param position up to which it has written or received, on its timeline
     */
    private record Answer(
            String url, String systemId, int timeline, Lsn position, boolean takesWrites) {
        boolean hasMoreThan(Answer other) {
            return timeline > other.timeline
                    || timeline == other.timeline && position.after(other.position);
        }
    }

    public ActionResult run(Upstream site, Cancellation cancellation) {
        Optional<Answer> mine =
                ask(
                        "the local server",
                        Addresses.localReplication(installation.get().config()),
                        Level.INFO);
        if (mine.isEmpty()) {
            return new ActionResult.NotYet("could not query the WAL position of the local server");
        }
        List<Answer> others =
                askUntilReachable(mine.get(), ConnInfo.eachAddress(site.connUrl()), cancellation);
        if (cancellation.cancelled()) {
            return new ActionResult.Cancelled();
        }
        Optional<Answer> writer = others.stream().filter(Answer::takesWrites).findFirst();
        if (others.isEmpty()) {
            log.warn(
                    "no server of the primary cluster has responded for {} s; the promotion continues,"
                            + " and commits that were not replicated to this cluster are lost",
                    UNREACHABLE_LIMIT.toSeconds());
        } else if (writer.isPresent()) {
            log.warn(
                    "{} in the primary cluster still accepts writes while this cluster is being"
                            + " promoted, so the two clusters will diverge (split-brain); if this is"
                            + " not intended, demote one of them immediately",
                    writer.get().url());
        } else {
            Optional<Answer> best =
                    others.stream()
                            .filter(other -> other.hasMoreThan(mine.get()))
                            .max(
                                    Comparator.comparing(Answer::timeline)
                                            .thenComparing(Answer::position));
            if (best.isPresent()) {
                return fetch(best.get(), mine.get(), cancellation);
            }
        }
        return new ActionResult.Succeeded();
    }

    private ActionResult fetch(Answer from, Answer mine, Cancellation cancellation) {
        // On PostgreSQL 12, follow() restarts the server, so a retry must not call it again.
        if (!follower.followsWithoutSlot(from.url())) {
            ActionResult turned =
                    follower.follow(Optional.of(Upstream.otherSite(from.url())), cancellation);
            if (!turned.succeeded()) {
                return turned;
            }
        }
        blockers.unblock(cancellation);
        return new ActionResult.Behind(
                "%s in the primary cluster is at %s on timeline %d, this member at %s on"
                                .formatted(
                                        from.url(),
                                        from.position(),
                                        from.timeline(),
                                        mine.position())
                        + " timeline %d; fetching the missing WAL. To promote without it, stop"
                                .formatted(mine.timeline())
                        + " PostgreSQL on that server",
                from.timeline() > mine.timeline() ? history(from) : List.of());
    }

    private List<HistoryLine> history(Answer of) {
        try {
            return new LeaderProbe(
                            installation.get().config(), Upstream.otherSite(of.url()).asPrimary())
                    .timelines(of.timeline())
                    .history();
        } catch (SQLException | IllegalArgumentException e) {
            log.info("could not read the timeline history of {}: {}", of.url(), e.getMessage());
            return List.of();
        }
    }

    /** Empty if no server has responded within the limit, or if the action was cancelled. */
    private List<Answer> askUntilReachable(
            Answer mine, List<String> urls, Cancellation cancellation) {
        long deadline = System.nanoTime() + UNREACHABLE_LIMIT.toNanos();
        List<Answer> answers = ask(mine, urls, Level.INFO);
        while (answers.isEmpty()
                && System.nanoTime() - deadline < 0
                && cancellation.pause(RETRY_INTERVAL)) {
            answers = ask(mine, urls, Level.DEBUG);
        }
        return answers;
    }

    /** All at one time: one that is gone costs the whole time for an answer. */
    private List<Answer> ask(Answer mine, List<String> urls, Level failures) {
        PostgresConfig config = installation.get().config();
        List<CompletableFuture<Optional<Answer>>> asked =
                urls.stream()
                        .map(
                                url ->
                                        CompletableFuture.supplyAsync(
                                                () ->
                                                        ask(
                                                                url,
                                                                Addresses.remote(
                                                                        config,
                                                                        url,
                                                                        config.replication()),
                                                                failures),
                                                threads))
                        .toList();
        return asked.stream()
                .flatMap(answer -> answer.join().stream())
                .filter(answer -> answer.systemId().equals(mine.systemId()))
                .toList();
    }

    /** By the account for replication, which is known to be let in. */
    private static Optional<Answer> ask(String url, Map<String, String> keys, Level failures) {
        try (Connection connection = Sql.replication(keys);
                Statement statement = connection.createStatement()) {
            boolean takesWrites = Sql.takesWrites(connection);
            try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
                row.next();
                return Optional.of(
                        new Answer(
                                url,
                                row.getString("systemid"),
                                row.getInt("timeline"),
                                Lsn.parse(row.getString("xlogpos")),
                                takesWrites));
            }
        } catch (SQLException e) {
            log.atLevel(failures)
                    .log("could not query the WAL position of {}: {}", url, e.getMessage());
            return Optional.empty();
        }
    }
}
