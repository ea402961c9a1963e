package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.model.ProblemCode.AUTHENTICATION_FAILED;
import static io.matriarch.engine.model.ProblemCode.DIVERGED;
import static io.matriarch.engine.model.ProblemCode.NOT_STREAMING;
import static io.matriarch.engine.model.ProblemCode.REPLAY_PAUSED;
import static io.matriarch.engine.model.ProblemCode.REPLICA_LAGGING;
import static io.matriarch.engine.model.ProblemCode.WAL_GONE;

import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.rules.Rewinds;
import io.matriarch.engine.decide.state.ConfirmedWal;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure.Cause;
import io.matriarch.engine.port.Upstream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Problems of the local standby. */
final class ReplicationChecks {
    /** Less lag than this is routine, even if {@code maximum_lag_on_failover} is lower. */
    static final long ROUTINE_LAG = 64L << 20;

    private static final String RETRY_REWIND =
            "fix the cause of this error (missing WAL needs a restore_command), and the rewind is repeated within a minute; otherwise ";

    private final Situation s;
    private final String name;
    private final boolean replayDelayed;
    private final boolean programsReplaced;
    private final Optional<ReplicationFailure> failure;

    ReplicationChecks(ProblemFacts facts) {
        this.s = facts.situation();
        this.name = s.me().name();
        this.replayDelayed = facts.server().replayDelayed();
        this.programsReplaced = facts.server().evidence(Fault.Kind.REPLACED_PROGRAMS).isPresent();
        this.failure = facts.server().replication();
    }

    List<Finding> check() {
        if (s.mayTakeWrites() || Problems.isBeingBuilt(s)) {
            return List.of();
        }
        Optional<Finding> broken = diverged().or(this::notStreaming);
        Optional<Finding> replay =
                s.local()
                        .status()
                        .flatMap(status -> broken.isPresent() ? paused(status) : behind(status));
        return Stream.of(duplicate(), broken, replay)
                .flatMap(Optional::stream)
                .map(finding -> finding.about(name))
                .toList();
    }

    /** A WAL receiver that keeps failing appears to stream for a moment in each attempt. */
    private boolean isStreaming() {
        return !probeFailed() && s.local().status().filter(PostgresStatus::streaming).isPresent();
    }

    /** An error in the log can be from an attempt before the upstream was back. */
    private boolean probeFailed() {
        return failure.filter(it -> it.cause() != Cause.WAL_RECEIVER).isPresent();
    }

    private Optional<Finding> duplicate() {
        ConfirmedWal confirmed = s.memory().grace().confirmedWal();
        if (!confirmed.missing()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                ProblemCode.DUPLICATE_STANDBY,
                                "another server may be acknowledging commits under the name of "
                                        + name)
                        .withEvidence(
                                "the leader has seen %s flush WAL up to %s, but %s had less and is not streaming"
                                        .formatted(name, confirmed.position(), name))
                        .withRemedy(
                                "look up client_addr in pg_stat_replication on the primary, and stop any other server whose application_name is %s; if there is none, the data of %s is from a backup and has to catch up"
                                        .formatted(name, name)));
    }

    private Optional<Finding> diverged() {
        boolean rewindFailed = s.memory().rewind().divergence() == Divergence.REWIND_FAILED;
        Optional<String> error = error(Cause.DIVERGED);
        // Without a leader there is nothing to rewind to, and this member may have the only copy.
        if (isStreaming()
                || s.unlockedOrUnseen()
                || error.isEmpty() && !rewindFailed && !ElectionReports.of(s).diverged()) {
            return Optional.empty();
        }
        boolean retrying = rewindFailed || Rewinds.isNeeded(s) && Rewinds.isPossible(s);
        Optional<String> rewindError =
                s.memory().actions().failing().filter(any -> retrying).map(it -> it.reason());
        String evidence =
                rewindError
                        .or(() -> error)
                        .orElse("it has WAL that is not in the leader's timeline history");
        String options =
                s.me().usePgRewind()
                        ? "reinitialize it"
                        : "set postgresql.use_pg_rewind to true, or reinitialize it";
        String retry = rewindError.isPresent() && s.me().usePgRewind() ? RETRY_REWIND : "";
        String source = s.named() ? "the primary cluster" : "the leader";
        Finding finding =
                Finding.of(
                                DIVERGED,
                                "%s has diverged from %s and cannot replicate"
                                        .formatted(name, source))
                        .withEvidence(evidence);
        String remedy =
                "%s; that discards the commits that only %s has, so copy its data directory first if you need them"
                        .formatted(retry + options, name);
        if (s.me().copiesWithoutLeader() && !s.named()) {
            return Optional.of(
                    finding.withRemedy(
                            remedy
                                    + "; without --from-leader it restores a backup, which may have diverged too",
                            Commands.reinit(s) + " --from-leader"));
        }
        return Optional.of(withReinit(finding, remedy));
    }

    /** The leader of a standby cluster cannot be reinitialized while it leads. */
    private Finding withReinit(Finding finding, String remedy) {
        return s.named()
                ? finding.withRemedy(
                        "a standby leader cannot be reinitialized: stop its daemon, move its data directory away and start the daemon again, then reinitialize the other members")
                : finding.withRemedy(remedy, Commands.reinit(s));
    }

    private Optional<String> error(Cause cause) {
        return failure.filter(it -> it.cause() == cause).map(ReplicationFailure::error);
    }

    private Optional<Finding> notStreaming() {
        Optional<Upstream> upstream = s.local().upstream().filter(it -> !it.connUrl().isEmpty());
        if (isStreaming() || upstream.isEmpty() || !s.running() && !probeFailed()) {
            return Optional.empty();
        }
        String source =
                upstream.get().member().isEmpty()
                        ? upstream.get().connUrl()
                        : upstream.get().member();
        Finding finding =
                switch (failure.map(ReplicationFailure::cause).orElse(Cause.OTHER)) {
                    case WAL_REMOVED -> walGone(source);
                    case AUTHENTICATION -> rejected(source);
                    case CONNECTION ->
                            notStreaming(source)
                                    .withRemedy(
                                            "check that PostgreSQL runs on %s, and that %s can reach its postgresql.connect_address"
                                                    .formatted(source, name));
                    case DIVERGED, WAL_RECEIVER, OTHER -> receiverFails(source);
                };
        return Optional.of(finding.withEvidence(failure.map(ReplicationFailure::error).orElse("")));
    }

    private Finding notStreaming(String source) {
        return Finding.of(NOT_STREAMING, name + " is not streaming from " + source);
    }

    private Finding receiverFails(String source) {
        if (programsReplaced && !probeFailed()) {
            return notStreaming(source)
                    .withRemedy(
                            "PostgreSQL was updated while it was running, which can keep its WAL receiver from starting; restart it, unless it restarts by itself",
                            Commands.ctl(s, "restart", name));
        }
        return notStreaming(source)
                .withRemedy(
                        "repair the cause; PostgreSQL's log on %s has the errors of its WAL receiver"
                                .formatted(name));
    }

    private Finding walGone(String source) {
        return withReinit(
                Finding.of(
                        WAL_GONE,
                        "%s cannot catch up, because %s has removed WAL that it needs"
                                .formatted(name, source)),
                "unless restore_command can fetch that WAL from an archive, reinitialize %s, which deletes its data directory"
                        .formatted(name));
    }

    private Finding rejected(String source) {
        return Finding.of(
                        AUTHENTICATION_FAILED,
                        "%s is not streaming, because %s rejects its login".formatted(name, source))
                .withRemedy(
                        "unless the password has only expired, correct the pg_hba rules of %s%s, or postgresql.authentication.replication in the file of %s%s; then run \"%s\""
                                .formatted(
                                        source,
                                        Commands.PG_HBA,
                                        name,
                                        GeneratedCluster.USE_APPLY,
                                        Commands.ctl(s, "reload")));
    }

    private Optional<Finding> paused(PostgresStatus status) {
        if (!status.replayPaused()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                REPLAY_PAUSED,
                                "WAL replay is paused on " + name + ", so its data is old")
                        .withEvidence(lag(status))
                        .withRemedy(
                                "resume replay", Commands.sql(s, "SELECT pg_wal_replay_resume()")));
    }

    private Optional<Finding> behind(PostgresStatus status) {
        long limit = Math.max(ROUTINE_LAG, s.settings().maximumLagOnFailover());
        long unreceived = end(status).minus(status.lastPosition());
        long unreplayed = replayDelayed ? 0 : status.lastPosition().minus(status.replayed());
        long lag = unreceived + unreplayed;
        if (status.replayPaused() || lag <= limit) {
            return paused(status);
        }
        return Optional.of(
                Finding.of(REPLICA_LAGGING, name + " is far behind the leader")
                        .withEvidence(lag(status))
                        .withRemedy(
                                unreplayed > unreceived
                                        ? "look for a query on %s that blocks replay, or for a slow disk"
                                                .formatted(name)
                                        : "check the network to %s and the speed of its disk"
                                                .formatted(name)));
    }

    /** The furthest position of the leader that this standby knows. */
    private Lsn end(PostgresStatus status) {
        Lsn published = s.lastView().map(view -> view.status().optime()).orElse(Lsn.ZERO);
        return status.latestEnd().max(published).max(status.lastPosition());
    }

    private String lag(PostgresStatus status) {
        return "%s of WAL is received but not replayed, and %s is not received"
                .formatted(
                        Sizes.text(status.lastPosition().minus(status.replayed())),
                        Sizes.text(end(status).minus(status.lastPosition())));
    }
}
