package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.UpgradeSteps;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.procedure.ProcedureRunner;
import io.matriarch.engine.upgrade.UpgradeProcedure;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.upgrade.MemberUpgrade;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** This member's part in a major upgrade: the runner, and {@code POST /upgrade}. */
final class UpgradeService implements UpgradeSteps, AutoCloseable {
    private final LocalPostgres postgres;
    private final MemberControl member;
    private final Scheduler scheduler;
    private final UpgradeConnections cluster;
    private final MemberUpgrade upgrade;
    private final UpgradePort port;
    private final ProcedureRunner runner;

    /** Computes the JSON of a response. */
    private interface Query {
        Map<String, Object> run() throws IOException;
    }

    UpgradeService(
            LocalPostgres postgres,
            MemberControl member,
            Scheduler scheduler,
            UpgradeConnections cluster) {
        this.postgres = postgres;
        this.member = member;
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.upgrade = postgres.upgrade(cluster);
        this.port =
                new UpgradePort(
                        upgrade, new UpgradeStepExecutor(upgrade, member), cluster, scheduler);
        this.runner =
                new ProcedureRunner(
                        member.report().name(), scheduler, new UpgradeProcedure(), port);
    }

    /** Call on the scheduler whenever the report may have changed. */
    void observe(MemberReport report) {
        report.view().ifPresent(runner::observe);
    }

    @Override
    public boolean isHeld() {
        return postgres.isHeldByUpgrade();
    }

    @Override
    public CompletionStage<Reply> run(Map<String, Object> request) {
        return switch (String.valueOf(request.get("step"))) {
            case "status" -> reply(port.requests, () -> UpgradeCodec.write(upgrade.state()));
            case "progress" ->
                    reply(
                            scheduler::execute,
                            () -> progress(Boolean.TRUE.equals(request.get("wake"))));
            case "read" -> reply(port.requests, () -> readPackage(request));
            case "check" -> reply(port.steps, () -> check(request));
            default -> requestedStep(request);
        };
    }

    private Map<String, Object> readPackage(Map<String, Object> request) throws IOException {
        String id = UpgradeCodec.text(request, "id");
        long offset = Long.parseLong(UpgradeCodec.text(request, "offset"));
        return Map.of("data", Base64.getEncoder().encodeToString(upgrade.readPackage(id, offset)));
    }

    private Map<String, Object> check(Map<String, Object> request) throws IOException {
        return UpgradeCodec.write(
                upgrade.check(
                        UpgradeCodec.text(request, "bin_dir"),
                        UpgradeCodec.text(request, "leader"),
                        Boolean.TRUE.equals(request.get("drop_logical_slots"))));
    }

    private Map<String, Object> progress(boolean wake) {
        if (wake) {
            runner.wake();
        }
        return runner.progress().toJson();
    }

    /** The matriarchctl of an earlier release requests each step itself. */
    private CompletionStage<Reply> requestedStep(Map<String, Object> request) {
        if ("revert".equals(request.get("step"))
                && upgrade.belongsTo(String.valueOf(request.get("id")))
                && member.report().lastView().filter(UpgradeService::isRunByDaemons).isEmpty()) {
            upgrade.cancel();
        }
        return reply(
                port.steps,
                () -> {
                    UpgradeStep step = UpgradeStep.parse(String.valueOf(request.get("step")));
                    if (isRunByDaemons(cluster.read())) {
                        throw new IOException(
                                "the daemons run this upgrade, and do not accept steps from a client");
                    }
                    Optional<String> failure = port.executor.run(step, request).failure();
                    if (failure.isPresent()) {
                        throw new IOException(failure.get());
                    }
                    return UpgradeCodec.write(upgrade.state());
                });
    }

    private static boolean isRunByDaemons(ClusterView view) {
        return MaintenanceRunCodec.read(view).filter(MaintenanceRun::isRunByDaemons).isPresent();
    }

    private static CompletionStage<Reply> reply(Executor thread, Query query) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return new Reply(200, Json.spaced(query.run()));
                        } catch (IllegalArgumentException e) {
                            return new Reply(400, ErrorText.of(e));
                        } catch (IOException | UncheckedIOException e) {
                            return new Reply(409, ErrorText.of(e));
                        }
                    },
                    thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(new Reply(503, "the daemon is shutting down"));
        }
    }

    @Override
    public void close() {
        port.close();
    }
}
