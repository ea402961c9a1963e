package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.UpgradeSteps;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.upgrade.MemberUpgrade;
import io.matriarch.postgres.upgrade.UpgradeCluster;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the requested steps of a major upgrade, one at a time. */
final class UpgradeService implements UpgradeSteps, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeService.class);

    /** These only read, and must not wait for a running step. */
    private static final Set<String> QUERIES = Set.of("status", "read");

    private final LocalPostgres postgres;
    private final MemberControl member;
    private final MemberUpgrade upgrade;
    private final ExecutorService steps =
            Executors.newSingleThreadExecutor(Threads.named("upgrade"));
    private final ExecutorService queries =
            Executors.newSingleThreadExecutor(Threads.named("upgrade-query"));

    UpgradeService(LocalPostgres postgres, MemberControl member, UpgradeCluster cluster) {
        this.postgres = postgres;
        this.member = member;
        this.upgrade = postgres.upgrade(cluster);
    }

    /** The options for an HA loop that is in maintenance mode while an upgrade holds the member. */
    static MemberOptions.Source holding(MemberOptions.Source options, LocalPostgres postgres) {
        return new MemberOptions.Source() {
            @Override
            public MemberOptions options(Map<String, Object> document) {
                return options.options(document);
            }

            @Override
            public boolean forcesPause() {
                return postgres.isHeldByUpgrade();
            }
        };
    }

    @Override
    public boolean isHeld() {
        return postgres.isHeldByUpgrade();
    }

    @Override
    public CompletionStage<Reply> run(Map<String, Object> request) {
        String step = String.valueOf(request.get("step"));
        if (step.equals("revert")) {
            upgrade.cancel(String.valueOf(request.get("id")));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> reply(step, request), QUERIES.contains(step) ? queries : steps);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(new Reply(503, "the daemon is shutting down"));
        }
    }

    private Reply reply(String step, Map<String, Object> request) {
        try {
            return new Reply(200, Json.spaced(response(step, request)));
        } catch (IllegalArgumentException e) {
            return new Reply(400, ErrorText.of(e));
        } catch (IOException | SQLException e) {
            LOG.error("could not run step \"{}\" of the major upgrade: {}", step, ErrorText.of(e));
            return new Reply(409, ErrorText.of(e));
        } finally {
            if (!QUERIES.contains(step)) {
                member.wake();
            }
        }
    }

    private Map<String, Object> response(String step, Map<String, Object> request)
            throws IOException, SQLException {
        Function<String, String> text = key -> UpgradeCodec.text(request, key);
        Predicate<String> flag = key -> Boolean.TRUE.equals(request.get(key));
        switch (step) {
            case "status" -> LOG.debug("reporting the state of the major upgrade");
            case "read" -> {
                byte[] part =
                        upgrade.readPackage(text.apply("id"), Long.parseLong(text.apply("offset")));
                return Map.of("data", Base64.getEncoder().encodeToString(part));
            }
            case "check" -> {
                return UpgradeCodec.write(
                        upgrade.check(
                                text.apply("bin_dir"),
                                text.apply("leader"),
                                flag.test("drop_logical_slots")));
            }
            case "prepare" -> upgrade.prepare(UpgradeCodec.plan(request));
            case "stop-leader" -> upgrade.stopLeader(text.apply("id"));
            case "stop-standby" ->
                    upgrade.stopStandby(text.apply("id"), Lsn.parse(text.apply("checkpoint")));
            case "convert" -> upgrade.convert(text.apply("id"));
            case "start" -> upgrade.start(text.apply("id"));
            case "link" -> upgrade.link(text.apply("id"), flag.test("leader_is_gone"));
            case "release" -> upgrade.release(text.apply("id"));
            case "analyze" -> upgrade.analyze(text.apply("id"));
            case "finish" -> upgrade.finish(text.apply("id"));
            case "try-old-version" -> upgrade.tryOldVersion(text.apply("id"));
            case "revert" -> upgrade.revert(text.apply("id"), flag.test("discard_writes"));
            case "restore" -> upgrade.restore(text.apply("id"));
            case "give-up-rollback" -> upgrade.giveUpRollback(text.apply("id"));
            case "rejoin" -> upgrade.rejoin(text.apply("id"));
            default -> throw new IllegalArgumentException("unknown step \"" + step + "\"");
        }
        return UpgradeCodec.write(upgrade.state());
    }

    /** The next daemon repeats a step that is cut short here. */
    @Override
    public void close() {
        steps.shutdownNow();
        queries.shutdownNow();
    }
}
