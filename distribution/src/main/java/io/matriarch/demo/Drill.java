package io.matriarch.demo;

import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Signals;
import io.matriarch.lab.WriterGroup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Injects four faults into a running cluster while clients write, and measures the outages. Each
 * fault is injected after the cluster has recovered from the previous one.
 */
final class Drill {
    private static final int STEPS = 4;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /**
     * A commit that is sent within this time of a fault may succeed before the fault has effect.
     */
    private static final Duration FAULT_DELAY = Duration.ofMillis(300);

    /** How long clients write undisturbed before and after each step. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Lab cluster;
    private final DemoOutput output;
    private final Ending ending;
    private final Ledger ledger = new Ledger();
    private final WriterGroup writers = new WriterGroup(ledger);
    private final List<DrillReport.Step> done = new ArrayList<>();

    Drill(Lab cluster, DemoOutput output, Ending ending) {
        this.cluster = cluster;
        this.output = output;
        this.ending = ending;
    }

    /** Injects a fault into the leader, announces it, and removes it if it is permanent. */
    @FunctionalInterface
    private interface Fault {
        void inject(String leader) throws LabException, InterruptedException;
    }

    /** What the drill waits for. */
    @FunctionalInterface
    private interface Condition {
        boolean test(ClusterPicture picture) throws LabException, InterruptedException;
    }

    /** If the drill cannot finish, this prints the results of the completed steps and throws. */
    DrillReport run() throws LabException, InterruptedException {
        try {
            String version = createTable();
            runSteps();
            Set<Long> found = rowsInPrimary();
            return new DrillReport(
                    version,
                    List.copyOf(done),
                    ledger.size(true),
                    ledger.lost(true, found),
                    ledger.lost(false, found));
        } catch (LabException e) {
            if (!done.isEmpty()) {
                output.paragraph(DrillReport.incomplete(done));
                output.text("");
            }
            throw e;
        }
    }

    private void runSteps() throws LabException, InterruptedException {
        try {
            writers.startRemoteAndLocal(cluster);
            output.paragraph(
                    "Clients are writing to every member. The leader lease is "
                            + cluster.plan().ttl()
                            + " s.");
            step("postmaster_killed", "primary's postmaster killed", this::killPostmaster);
            step("switchover", "switchover", this::switchOver);
            step("daemon_frozen", "primary's daemon frozen", this::freezeDaemon);
            if (cluster.plan().store().isApart()) {
                step("member_cut_off", "primary's network cut", this::cutOff);
            } else {
                step("node_lost", "primary's node lost", this::loseNode);
            }
        } finally {
            writers.stop();
        }
    }

    private void step(String key, String title, Fault fault)
            throws LabException, InterruptedException {
        long started = System.nanoTime();
        pause(QUIET_PERIOD);
        String leader = awaitSynchronousStandby();
        long injected = System.nanoTime();
        fault.inject(leader);
        long effective = injected + FAULT_DELAY.toNanos();
        String newLeader =
                await(
                        "the cluster to recover",
                        picture ->
                                cluster.isWhole(picture)
                                        && ledger.movedSince(effective)
                                        && allStream(picture.leader().orElseThrow()));
        long recovered = System.nanoTime();
        output.recovered(newLeader);
        pause(QUIET_PERIOD);
        Set<Long> found = rowsInPrimary();
        done.add(
                new DrillReport.Step(
                        key,
                        title,
                        ledger.outageNanos(injected, recovered),
                        ledger.overlapNanos(injected, recovered),
                        recovered - injected,
                        ledger.lostBetween(started, recovered, found)));
    }

    /** Waits until a standby could take over, and returns the leader. */
    private String awaitSynchronousStandby() throws LabException, InterruptedException {
        return await("a synchronous standby", picture -> picture.synchronousStandby().isPresent());
    }

    private void announce(String fault) {
        output.fault(done.size() + 1, STEPS, fault);
    }

    private boolean allStream(String leader) throws LabException {
        return cluster.standbysOf(leader) == cluster.members().size() - 1;
    }

    private void killPostmaster(String leader) throws LabException {
        long pid = cluster.postmaster(cluster.member(leader));
        ProcessHandle.of(pid)
                .orElseThrow(
                        () ->
                                new LabException(
                                        "could not kill the postmaster: process "
                                                + pid
                                                + " does not exist"))
                .destroyForcibly();
        announce("killed the postmaster of " + leader + " (SIGKILL)");
    }

    private void switchOver(String leader) throws LabException, InterruptedException {
        String candidate =
                cluster.picture()
                        .synchronousStandby()
                        .orElseThrow(
                                () -> new LabException("no synchronous standby to switch over to"));
        // The request returns only after the switchover.
        announce("requested a switchover from " + leader + " to " + candidate);
        cluster.rest().switchover(cluster.member(leader), leader, candidate);
    }

    private void cutOff(String leader) throws LabException, InterruptedException {
        LabMember isolated = cluster.member(leader);
        isolated.cutOff();
        try {
            announce("cut " + leader + " off from the network");
            awaitFailover(leader);
        } finally {
            isolated.reconnect();
        }
        output.event("Reconnected " + leader + " to the network");
    }

    private void loseNode(String leader) throws LabException, InterruptedException {
        cluster.loseNode(leader);
        announce("killed all processes of " + leader + " (SIGKILL)");
        awaitFailover(leader);
        cluster.startDaemon(cluster.member(leader));
        output.event("Started " + leader + " again");
    }

    /** PostgreSQL keeps running, and only the guardian can stop it. */
    private void freezeDaemon(String leader) throws LabException, InterruptedException {
        long daemon = cluster.daemon(leader).pid();
        Signals.freeze(daemon);
        try {
            announce("froze the daemon of " + leader + " (SIGSTOP)");
            awaitFailover(leader);
        } finally {
            Signals.thaw(daemon);
        }
        output.event("Resumed the daemon of " + leader + " (SIGCONT)");
    }

    private void awaitFailover(String leader) throws LabException, InterruptedException {
        long injected = System.nanoTime();
        await(
                "a new leader that accepts writes",
                picture ->
                        !picture.leader().orElseThrow().equals(leader)
                                && ledger.movedSince(injected + QUIET_PERIOD.toNanos()));
    }

    /** Polls until the cluster has a leader and meets the condition. Returns the leader. */
    private String await(String what, Condition condition)
            throws LabException, InterruptedException {
        long started = System.nanoTime();
        while (System.nanoTime() - started < TIMEOUT.toNanos()) {
            ClusterPicture picture = cluster.picture();
            output.leaderChange(picture);
            if (picture.leader().isPresent() && condition.test(picture)) {
                return picture.leader().orElseThrow();
            }
            cluster.checkDaemons();
            pause(POLL_INTERVAL);
        }
        throw new LabException(
                "timed out after "
                        + TIMEOUT.toMinutes()
                        + " minutes waiting for "
                        + what
                        + "; last cluster state:\n"
                        + cluster.picture().table());
    }

    private void pause(Duration time) throws LabException, InterruptedException {
        if (ending.pause(time)) {
            throw new LabException("interrupted before the drill had finished");
        }
    }

    private String createTable() throws LabException, InterruptedException {
        try (Connection connection = connectToPrimary()) {
            MemberWriter.makeTable(connection);
            return connection.getMetaData().getDatabaseProductVersion();
        } catch (SQLException e) {
            throw new LabException("could not create the drill table: " + e.getMessage(), e);
        }
    }

    private Set<Long> rowsInPrimary() throws LabException, InterruptedException {
        try (Connection connection = connectToPrimary()) {
            return MemberWriter.ids(connection);
        } catch (SQLException e) {
            throw new LabException("could not count the rows: " + e.getMessage(), e);
        }
    }

    private Connection connectToPrimary() throws SQLException, LabException, InterruptedException {
        String leader = await("a leader", picture -> true);
        return MemberWriter.connectPatiently(
                cluster.member(leader).publicPostgresPort(), cluster.password());
    }
}
