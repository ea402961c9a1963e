package io.matriarch.daemon.wiring;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.restore.RestoreProcedure;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.LocalProcedures;
import io.matriarch.postgres.restore.BackupMonitor;
import io.matriarch.postgres.restore.MemberRestore;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** This member's part in a restore: the runner, and {@code POST /restore}. */
final class RestoreService extends ProcedureService {
    /** Leaves time for the response within the limit of matriarchctl. */
    private static final long LISTING_WAIT_SECONDS = 7;

    private final MemberRestore restore;
    private final BackupMonitor backups;
    private final MemberControl member;

    RestoreService(
            LocalProcedures local,
            RestoreConnections cluster,
            Scheduler scheduler,
            Supplier<Optional<RestoreConfig>> config,
            BackupMonitor backups) {
        this(local.restore(cluster, config), backups, local, cluster, scheduler);
    }

    private RestoreService(
            MemberRestore restore,
            BackupMonitor backups,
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
        this.backups = backups;
        this.member = cluster.member;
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
            case "backups" -> {
                backups.listNow()
                        .completeOnTimeout(null, LISTING_WAIT_SECONDS, TimeUnit.SECONDS)
                        .join();
                yield new StepDocuments.Backups(
                        backups.state()
                                .map(it -> BackupsDocument.of(it, member.report().settings())));
            }
            case "effects" -> new StepDocuments.Effects(restore.effects());
            case "archive" -> restore.archiveWal();
            case "compare" ->
                    new StepDocuments.Comparison(
                            restore.compare(RestoredEnd.of(request.child("restored"))));
            case "commits" ->
                    new StepDocuments.Commits(restore.commitsSince(request.integer("timeline")));
            default ->
                    throw new IllegalArgumentException(
                            "unknown step \"" + request.required("step") + "\"");
        };
    }
}
