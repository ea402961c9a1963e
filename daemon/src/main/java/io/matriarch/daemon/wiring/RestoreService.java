package io.matriarch.daemon.wiring;

import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.restore.RestoreProcedure;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.LocalProcedures;
import io.matriarch.postgres.restore.MemberRestore;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** This member's part in a restore: the runner, and {@code POST /restore}. */
final class RestoreService extends ProcedureService {
    private final MemberRestore restore;

    RestoreService(
            LocalProcedures local,
            RestoreConnections cluster,
            Scheduler scheduler,
            Supplier<Optional<RestoreConfig>> config) {
        this(local.restore(cluster, config), local, cluster, scheduler);
    }

    private RestoreService(
            MemberRestore restore,
            LocalProcedures local,
            RestoreConnections cluster,
            Scheduler scheduler) {
        super(
                new RestoreProcedure(),
                new RestoreStepExecutor(restore, cluster.member),
                local,
                cluster,
                scheduler);
        this.restore = restore;
    }

    @Override
    public CompletionStage<Reply> run(Map<String, Object> request) {
        return "progress".equals(request.get("step"))
                ? progress(request)
                : reply(port.requests, () -> query(new Fields(request)));
    }

    private Record query(Fields request) throws IOException, SQLException {
        return switch (request.required("step")) {
            case "check" -> {
                List<String> notes = new ArrayList<>();
                String source =
                        restore.check(
                                RestoreTarget.of(request.child("target")),
                                request.truthy("promote"),
                                notes::add);
                yield new StepDocuments.RestoreCheck(source, notes);
            }
            case "effects" -> new StepDocuments.Effects(restore.effects());
            case "archive" -> new StepDocuments.Archived(restore.archiveWal().toString());
            case "commits" ->
                    new StepDocuments.Commits(restore.commitsSince(request.integer("timeline")));
            default ->
                    throw new IllegalArgumentException(
                            "unknown step \"" + request.required("step") + "\"");
        };
    }
}
