package io.matriarch.postgres;

import static io.matriarch.postgres.Standbys.eventually;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;

/** Steps that tests of replication between real servers share. */
public final class Standbys {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private Standbys() {}

    /** Polls quickly at first. A query may fail until a standby has replayed its table. */
    public static ConditionFactory eventually() {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval((count, last) -> Duration.ofMillis(Math.min(20L * count, 100)))
                .ignoreExceptionsInstanceOf(SQLException.class);
    }

    /** Clones the primary, and streams from it without a replication slot. */
    public static void cloneFrom(Node primary, Node standby) {
        standby.useSlots = false;
        standby.reopen();
        standby.mustRun(
                new PostgresAction.Clone(primary.member(Role.PRIMARY), true, primary.upstream()));
    }

    /** Gives the standby a replay backlog from its next start on. */
    public static void delayReplay(Node standby) {
        standby.recoveryConf = Map.of("recovery_min_apply_delay", "1h");
    }

    public static void stop(Node node, StopMode mode) {
        node.mustRun(new PostgresAction.Stop(mode, false, Optional.empty(), "stopping"));
    }

    public static void start(Node standby, Optional<Node> upstream) {
        standby.mustRun(
                new PostgresAction.StartStandby(upstream.map(Node::upstream), LIMIT, "starting"));
    }

    public static PostgresStatus status(Node node) {
        return node.observe().status().orElseThrow();
    }

    /** Waits until the end of the node's WAL is known. */
    public static WalPosition wal(Node node) {
        return eventually()
                .until(
                        () -> node.observe().status().flatMap(PostgresStatus::wal),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until the standby has flushed all that the primary has flushed so far. */
    public static void awaitReceived(Node primary, Node standby) {
        Lsn end = status(primary).position();
        String flushed = "SELECT pg_last_wal_receive_lsn() >= '" + end + "'";
        eventually().until(() -> "t".equals(standby.sql(flushed)));
    }
}
