package io.matriarch.postgres.slots;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.replication.ReplicationSlot;
import io.matriarch.engine.replication.SlotFacts;
import io.matriarch.engine.replication.SlotPlan;
import io.matriarch.engine.replication.SlotPlanner;
import io.matriarch.postgres.conf.StandbySlotList;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the facts for the {@link SlotPlanner}, and passes its plan on. For one thread. */
public final class SlotMaintenance {
    private static final Logger log = LoggerFactory.getLogger(SlotMaintenance.class);
    private static final SlotTroubles.Subject NAMES =
            new SlotTroubles.Subject(
                    "cannot give each member its own replication slot",
                    "each member now has its own replication slot");

    /** A change of one of these needs a new plan at once. Each read of the DCS is a new view. */
    private record Inputs(
            Settings settings,
            ClusterView view,
            Optional<Branch> primaryBranch,
            boolean useSlots,
            Optional<ServerProcess> server,
            Optional<List<String>> slotList) {}

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final ParameterOverrides overrides;
    private final SlotTroubles troubles;
    private final SlotExecutor executor;
    private final SlotFetcher fetcher;
    private final SlotClaimFiles claims;
    private SlotPlan.Memory memory = SlotPlan.Memory.INITIAL;
    private Optional<Connection> connection = Optional.empty();
    private Optional<ServerProcess> server = Optional.empty();

    /**
     * The inputs of the last run, if it found nothing to do on a primary. Its HA loop has up to
     * four cycles a second, and one query of the slots for each read of the DCS is enough.
     */
    private Optional<Inputs> settled = Optional.empty();

    public SlotMaintenance(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            ParameterOverrides overrides,
            SlotExecutor executor,
            SlotFetcher fetcher,
            SlotTroubles troubles) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.overrides = overrides;
        this.troubles = troubles;
        this.executor = executor;
        this.fetcher = fetcher;
        this.claims = new SlotClaimFiles(installation, troubles);
    }

    /** See {@link SlotFacts} for the branch and the timeline. */
    public void run(
            Settings settings, ClusterView view, Optional<Branch> primaryBranch, int timeline)
            throws SQLException {
        Optional<ServerProcess> running = tracker.postmaster();
        Inputs inputs =
                new Inputs(
                        settings,
                        view,
                        primaryBranch,
                        installation.get().config().useSlots(),
                        running,
                        overrides.failoverSlots().list());
        if (settled.filter(inputs::equals).isPresent()) {
            return;
        }
        settled = Optional.empty();
        warnOfSharedNames(view);
        try {
            Connection sql = connect();
            SlotFacts facts =
                    new SlotFacts(
                            System.nanoTime(),
                            installation.get().memberName(),
                            lifecycle.role(),
                            primaryBranch,
                            timeline,
                            inputs.useSlots(),
                            overrides.failoverSlots().isOn() || SlotQuery.synchronizes(sql),
                            inputs.slotList().isPresent(),
                            settings,
                            view,
                            executor.busySlots(),
                            SlotQuery.list(sql),
                            inputs.slotList().orElse(List.of()),
                            executor.takeBroken(),
                            executor.takeReplaceable());
            SlotPlan plan =
                    SlotPlanner.plan(memory.withSaved(claims.read(facts.slots().keySet())), facts);
            executor.run(plan.actions(), facts, sql);
            memory = plan.memory();
            claims.write(memory.claims());
            overrides.failoverSlots().inUse(plan.hasLogicalSlots());
            fetcher.run(plan.copies(), facts, server);
            new StandbySlotList(installation, tracker, overrides).createMissing(sql);
            if (primaryBranch.isPresent() && plan.actions().isEmpty() && facts.busy().isEmpty()) {
                settled = Optional.of(inputs);
            }
            release(sql);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Decides how much WAL the member keeps for the archive. */
    public interface Retention {
        /**
         * @param slot the position of the member's slot; zero if it has none
         * @return the position to which that slot may advance; empty if the member needs none
         */
        Optional<Lsn> keepFrom(Connection sql, Lsn slot) throws IOException, SQLException;
    }

    /** Maintains the slot for the WAL archive. This needs no DCS. */
    public void keepUnarchivedWal(Retention retention) throws IOException, SQLException {
        try {
            Connection sql = connect();
            Optional<ReplicationSlot> slot =
                    Optional.ofNullable(SlotQuery.list(sql).get(ArchiveProgress.SLOT));
            Lsn position =
                    slot.filter(it -> !it.lost()).map(ReplicationSlot::restart).orElse(Lsn.ZERO);
            SlotExecutor.keepUnarchivedWal(sql, slot, retention.keepFrom(sql, position));
            release(sql);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Short statements of another duty. */
    public interface Statements {
        void run(Connection sql) throws SQLException;
    }

    /** Lends the connection, so that the other duty takes no connection slot from the clients. */
    public void withConnection(Statements statements) throws SQLException {
        try {
            Connection sql = connect();
            statements.run(sql);
            release(sql);
        } catch (SQLException e) {
            close();
            throw e;
        }
    }

    private Connection connect() throws SQLException {
        Optional<ServerProcess> running = tracker.postmaster();
        if (!running.equals(server)) {
            close();
            server = running;
        }
        if (connection.isEmpty()) {
            connection = Optional.of(Sql.monitor(installation.get().login()));
        }
        return connection.get();
    }

    private void release(Connection sql) throws SQLException {
        if (Sql.usesWalSender(sql)) {
            close();
        }
    }

    private SQLException failure(SQLException cause) {
        close();
        return new SQLException(SqlErrors.text(cause) + "; " + SlotTroubles.advice(cause), cause);
    }

    /**
     * Slot names are truncated and have fewer characters than member names, so they can collide.
     */
    private void warnOfSharedNames(ClusterView view) {
        Map<String, List<String>> members =
                view.members().keySet().stream()
                        .collect(
                                Collectors.groupingBy(
                                        SlotName::of, TreeMap::new, Collectors.toList()));
        members.values().removeIf(names -> names.size() == 1);
        if (members.isEmpty() || !installation.get().config().useSlots()) {
            troubles.over(NAMES);
            return;
        }
        Map.Entry<String, List<String>> first = members.entrySet().iterator().next();
        troubles.tell(
                NAMES,
                "members %s share slot \"%s\", which only one standby can use; rename a member"
                        .formatted(String.join(" and ", first.getValue()), first.getKey()));
    }

    public void close() {
        Optional<Connection> old = connection;
        connection = Optional.empty();
        old.ifPresent(
                each -> {
                    try {
                        each.abort(Runnable::run);
                    } catch (SQLException e) {
                        log.debug("could not close a connection: {}", ErrorText.of(e));
                    }
                });
    }
}
