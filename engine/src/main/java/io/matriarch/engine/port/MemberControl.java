package io.matriarch.engine.port;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ScheduledRestart;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What an operator can ask of this member, and what it tells about itself. Implemented by the
 * shell, called by the REST server from any thread.
 */
public interface MemberControl {
    /** The latest picture; never blocks. */
    MemberReport report();

    /** Starts a cycle now, because the caller changed something in the store. */
    void wake();

    /** The configuration in effect; never blocks. */
    EffectiveConfig config();

    /** Merges a local configuration that was read again, and reloads PostgreSQL. */
    void reload(LocalConfig local);

    /** See {@link ObservationPort#appliedConfig}. */
    default Optional<Map<String, Object>> appliedConfig() {
        return Optional.empty();
    }

    /**
     * Restarts PostgreSQL.
     *
     * @param timeout overrides primary_start_timeout
     * @return the reply when it is done; status and body are those of the REST API
     */
    CompletionStage<Reply> restart(RestartOrder order, Optional<Duration> timeout);

    /** Plans a restart; 202, or 409 if one is planned already. */
    CompletionStage<Reply> scheduleRestart(ScheduledRestart restart);

    /** Forgets the planned restart; false if there was none. */
    CompletionStage<Boolean> cancelScheduledRestart();

    /** Starts a reinitialisation; the reply comes as soon as it is accepted or refused. */
    CompletionStage<Reply> reinitialize(boolean force, boolean fromLeader);

    /**
     * A leader that gets no answer of the store asks whether it may go on. Who agrees takes
     * nobody's lease for the time of one, whatever becomes of that leader.
     *
     * @return 200 with the body {@code Accepted}; 500 with a reason, such as that this member runs
     *     as a primary; 502 while failsafe_mode is off
     */
    CompletionStage<Reply> failsafe(FailsafeQuestion question);

    /**
     * A crashed leader asks this standby to fetch its WAL.
     *
     * @return 200 when the WAL is on disk; 503 with a reason otherwise
     */
    CompletionStage<Reply> fetchWal(WalOffer offer);

    /** The problems that this member has found, as of its last check. Never blocks. */
    default List<Problem> problems() {
        return List.of();
    }

    /** The last listing of the backup repository; empty except on the leader. Never blocks. */
    default Optional<BackupState> backups() {
        return Optional.empty();
    }

    /** Empty unless {@code postgresql.virtual_ip} is set. Never blocks. */
    default Optional<VirtualIpState> virtualIp() {
        return Optional.empty();
    }

    /** The time until the leader lease expires; empty unless this member holds it. Never blocks. */
    default Optional<Duration> leaseLeft() {
        return Optional.empty();
    }

    /** The connection poolers of this member. */
    default PoolerControl poolers() {
        return PoolerControl.NONE;
    }

    /** For whoever wants to know why. */
    Insight insight();

    /** Ends the daemon: PostgreSQL is stopped and the lease handed over (not in pause). */
    CompletionStage<Void> shutdown();

    /**
     * Conditions of a restart.
     *
     * @param role only in this role
     * @param belowVersion only if server_version_num is below this
     * @param onlyIfPending only if a restart is pending
     */
    record RestartOrder(
            Optional<String> role, Optional<Integer> belowVersion, boolean onlyIfPending) {
        public static final RestartOrder UNCONDITIONAL =
                new RestartOrder(Optional.empty(), Optional.empty(), false);
    }

    /** An answer in the REST API's terms. */
    record Reply(int status, String body) {}
}
