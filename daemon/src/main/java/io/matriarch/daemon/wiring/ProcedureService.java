package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.ProcedureRequests;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.ProcedureRunner;
import io.matriarch.postgres.LocalProcedures;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** This member's runner for a procedure, and the requests that all procedures share. */
abstract class ProcedureService implements ProcedureRequests, AutoCloseable {
    final ProcedureThreads port;
    private final LocalProcedures local;
    private final Scheduler scheduler;
    private final ProcedureRunner runner;

    /** Computes the document of a response. */
    interface Query {
        Object run() throws IOException, SQLException;
    }

    ProcedureService(
            DaemonProcedure procedure,
            MemberSteps steps,
            LocalProcedures local,
            ClusterConnections cluster,
            Scheduler scheduler) {
        this.local = local;
        this.scheduler = scheduler;
        this.port = new ProcedureThreads(procedure.name(), steps, cluster, scheduler);
        this.runner =
                new ProcedureRunner(cluster.member.report().name(), scheduler, procedure, port);
    }

    /** Call on the scheduler whenever the report may have changed. */
    void observe(MemberReport report) {
        report.view().ifPresent(runner::observe);
    }

    @Override
    public Optional<String> hold() {
        return local.hold();
    }

    CompletionStage<Reply> progress(Map<String, Object> request) {
        return reply(
                scheduler::execute,
                () -> {
                    if (Boolean.TRUE.equals(request.get("wake"))) {
                        runner.wake();
                    }
                    return runner.progress();
                });
    }

    static CompletionStage<Reply> reply(Executor thread, Query query) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return new Reply(200, DocumentCodec.text(query.run()));
                        } catch (IllegalArgumentException e) {
                            return new Reply(400, ErrorText.of(e));
                        } catch (IOException | SQLException | UncheckedIOException e) {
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
