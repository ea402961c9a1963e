package io.matriarch.hostfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Commit;
import io.matriarch.election.CommitHistory;
import io.matriarch.hostfaults.Outcome.EndOfFault;
import io.matriarch.hostfaults.Outcome.Primary;
import io.matriarch.hostfaults.Outcome.Recovery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs cells on one cluster, one after the other. */
final class CellRunner {
    private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final int ATTEMPTS = 3;

    /** Longer than the failover from a hung primary, and than {@code wal_sender_timeout}. */
    private static final Duration LONGEST_FAULT = Duration.ofSeconds(75);

    /** Writes are steady if they did not stop in this time plus the cell's longest pause. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** Enough for several attempts with packet loss. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final String SESSIONS =
            "select pid, backend_start from pg_stat_activity"
                    + " where application_name = 'PostgreSQL JDBC Driver'";

    private final GeneratedCluster cluster;
    private final Clients clients;
    private final Duration bootstrapTime;

    /** Waits for the bootstrap of the cluster, and starts the clients. */
    CellRunner(GeneratedCluster cluster) throws Exception {
        this.cluster = cluster;
        String primary = awaitHealthy().primary();
        this.bootstrapTime = cluster.age();
        this.clients = new Clients(cluster, primary);
    }

    Outcome run(Cell cell) throws Exception {
        Topology before = prepare(cell);
        assertServersAreInCgroups();
        String host = before.host(cell.target());
        int restarts = cluster.services().restarts();
        Map<Role, Long> connections = countConnections(before);
        List<String> sessions = cluster.query(before.primary(), before.primary(), SESSIONS);
        if (cell.fault() instanceof MachineFault.FirstStart) {
            cluster.report(Measurement.of("first start", bootstrapTime));
        }
        cluster.log("injecting " + cell.name() + " on " + host + "; " + before.describe());
        long start = System.nanoTime();
        EndOfFault endOfFault;
        try {
            cell.fault().inject(cluster, before, host);
            cluster.log("injected");
            endOfFault = observe(cell, before, start);
            if (cell.limits().isPresent()) {
                reportConnections(cell.limits().get(), connections, countConnections(before));
            }
        } finally {
            cluster.log("healing");
            cell.fault().heal(cluster, before, host);
        }

        long healed = System.nanoTime();
        Optional<Topology> after = awaitHealthyUnderWrites();
        Optional<Recovery> recovery =
                after.map(
                        it ->
                                new Recovery(
                                        since(healed),
                                        it.primaryStartTime().equals(before.primaryStartTime())));
        reportEnded(sessions, before.primary());
        WritePauses pauses = clients.pausesSince(start);
        // The primary's last commits before the fault belong to the history.
        CommitHistory history = clients.historySince(start - STEADY.toNanos());
        List<String> safetyViolations = new ArrayList<>(history.overlaps());
        if (after.isPresent()) {
            safetyViolations.addAll(clients.losses(after.get().primary()));
        }
        return new Outcome(
                cell,
                primaries(history, before),
                pauses,
                endOfFault,
                recovery,
                safetyViolations,
                cluster.services().restarts() - restarts,
                cluster.takeMeasurements());
    }

    /** Counts the writers' sessions on the first primary that have not outlasted the fault. */
    private void reportEnded(List<String> sessions, String host) throws Exception {
        List<String> remaining = cluster.query(host, host, SESSIONS);
        long ended = sessions.stream().filter(session -> !remaining.contains(session)).count();
        String text = "sessions ended: %d of %d".formatted(ended, sessions.size());
        cluster.report(new Measurement(text, Optional.empty()));
    }

    /** Otherwise a quota, a pause or a power loss would miss them. */
    private void assertServersAreInCgroups() throws IOException {
        for (String host : FaultyHosts.NAMES) {
            assertThat(cluster.hosts().cgroup(host).processes())
                    .as("processes in the control group of %s", host)
                    .contains(cluster.services().daemon(host).toHandle())
                    .anyMatch(it -> it.info().command().orElse("").endsWith("/postgres"));
        }
    }

    private Map<Role, Long> countConnections(Topology topology) throws Exception {
        Map<Role, Long> counts = new EnumMap<>(Role.class);
        for (Role role : Role.values()) {
            counts.put(role, cluster.hosts().firewall().dcsConnections(topology.host(role)));
        }
        return counts;
    }

    private void reportConnections(Limits limits, Map<Role, Long> before, Map<Role, Long> after) {
        List<String> counts = new ArrayList<>();
        long most = 0;
        for (Role role : Role.values()) {
            long opened = after.get(role) - before.get(role);
            counts.add(role + " " + opened);
            most = Math.max(most, opened);
        }
        int limit = limits.connections().orElse(Integer.MAX_VALUE);
        cluster.report(
                new Measurement("DCS connections: " + String.join(", ", counts), Optional.empty())
                        .violatedIf(most > limit, "more than " + limit + " DCS connections"));
    }

    /** Moves the Raft leader rather than PostgreSQL's roles, because that is much faster. */
    private Topology prepare(Cell cell) throws Exception {
        clients.reconnect();
        long reconnected = System.nanoTime();
        if (!cluster.pollUntil(
                START_TIMEOUT, () -> clients.pausesSince(reconnected).hasCommits())) {
            throw new IOException("the clients could not commit before the fault");
        }
        List<String> failures = new ArrayList<>();
        while (failures.size() < ATTEMPTS) {
            Topology topology = awaitHealthy();
            Optional<String> failure =
                    cluster.software().moveRaftLeader(topology.host(cell.raftLeader()));
            // A pause that the transfer has caused must not count against the fault.
            if (failure.isEmpty() && awaitHealthyUnderWrites().equals(Optional.of(topology))) {
                return topology;
            }
            failures.add(failure.orElse("the roles have changed"));
        }
        throw new IOException("could not move the Raft leader: " + String.join("; ", failures));
    }

    private Optional<Topology> awaitHealthyUnderWrites() throws Exception {
        return cluster.poll(
                HEALTH_TIMEOUT,
                () -> isSteady(Cell.NORMAL_PAUSE) ? cluster.healthyTopology() : Optional.empty());
    }

    private Topology awaitHealthy() throws Exception {
        return cluster.poll(HEALTH_TIMEOUT, cluster::healthyTopology)
                .orElseThrow(() -> new IOException("the cluster did not become healthy"));
    }

    /**
     * Returns when the fault has outlasted the lease, and writes are steady or the time is over.
     */
    private EndOfFault observe(Cell cell, Topology before, long start) throws Exception {
        // An overloaded host can be fenced again soon after it has taken over.
        boolean overloadedFailover =
                cell.target() == Role.PRIMARY
                        && cell.fault() instanceof FaultPair
                        && cell.limits().equals(Optional.of(Limits.NO_CONNECTION_STORM));
        long seconds =
                overloadedFailover
                        ? LONGEST_FAULT.toSeconds()
                        : cluster.software().lease().toSeconds() * 3 / 2 + 5;
        Duration shortestFault = Duration.ofSeconds(Long.getLong("cells.seconds", seconds));
        // If writes stop although they must not, the cell has failed already.
        Duration limit = cell.mayStopWrites() ? LONGEST_FAULT : Duration.ZERO;
        long injected = System.nanoTime();
        cluster.runFor(shortestFault);
        boolean writing =
                cluster.pollUntil(
                        limit.minus(since(injected)), () -> isSteady(cell.longestPause()));
        if (writing && cell.limits().isPresent()) {
            Duration resumed = clients.pausesSince(injected).untilSteady(cell.longestPause());
            cluster.report(Measurement.of("steady writes after", resumed, Limits.RESUME));
        }

        String primary =
                clients.historySince(start).latest().map(Commit::member).orElse(before.primary());
        Primary state = probePrimary(primary);
        String standbys =
                "select application_name from pg_stat_replication where sync_state = 'sync'";
        Optional<Role> sync =
                cluster.query(primary, primary, standbys).stream().findFirst().map(before::role);
        List<String> problems =
                writing && state == Primary.REACHABLE ? List.of() : cluster.criticalProblems();
        return new EndOfFault(since(start), writing, state, sync, problems);
    }

    private boolean isSteady(Duration longestPause) throws IOException {
        long start = System.nanoTime() - longestPause.plus(STEADY).toNanos();
        return clients.pausesSince(start).longerThan(longestPause).isEmpty();
    }

    private Primary probePrimary(String host) throws Exception {
        List<String> others = FaultyHosts.except(host);
        if (cluster.pollUntil(
                CONNECT_TIMEOUT,
                () -> isPrimary(others.get(0), host) || isPrimary(others.get(1), host))) {
            return Primary.REACHABLE;
        }
        return isPrimary(host, host) ? Primary.UNREACHABLE : Primary.NONE;
    }

    private boolean isPrimary(String from, String host) throws IOException, InterruptedException {
        return cluster.query(from, host, "select pg_is_in_recovery()").equals(List.of("f"));
    }

    private static List<Role> primaries(CommitHistory history, Topology before) {
        record Tenure(String host, int timeline) {}
        return history.commits().stream()
                .sorted(Comparator.comparingLong(Commit::sent))
                .map(commit -> new Tenure(commit.member(), commit.timeline()))
                .distinct()
                .map(tenure -> before.role(tenure.host()))
                .toList();
    }

    private static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime);
    }
}
