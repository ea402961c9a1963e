package io.matriarch.chains;

import io.matriarch.election.Commit;
import io.matriarch.election.CommitWriter;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.LabException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Carries out the events of one chain while clients write on every member.
 *
 * <p>An event first waits for a primary, so that the roles are known and a pause counts from the
 * promotion. An event that is not possible then, or that the daemon refuses, is skipped.
 */
final class ChainRunner implements AutoCloseable {
    /** For a lease to expire, and an election. The chain goes on without a primary afterwards. */
    private static final Duration ELECTION = Duration.ofSeconds(25);

    private static final Duration CATCH_UP = Duration.ofSeconds(45);

    /** An event did not happen. */
    private static final class SkippedException extends Exception {
        SkippedException(String reason) {
            super(reason);
        }
    }

    private final ChainCluster cluster;
    private final Workload workload;
    private final List<String> skipped = new ArrayList<>();

    /** The candidates of manual failovers that have not been seen as the primary yet. */
    private final Set<Node> forced = new HashSet<>();

    private final Set<Commit> confirmedLosses = new HashSet<>();
    private Node primary;
    private Node former;
    private boolean leaderless;

    /** Waits until the cluster is healthy, and starts the clients. */
    ChainRunner(ChainCluster cluster) throws SQLException {
        this.cluster = cluster;
        primary = cluster.members.awaitHealthy();
        List<Node> standbys = cluster.members.others(primary);
        former =
                cluster.mode.isSynchronous()
                        ? cluster.members.awaitSynchronous(primary, standbys)
                        : standbys.getFirst();
        // The clients number their commits from 1 again.
        primary.execute("truncate commits");
        workload = Workload.start(cluster.members);
        workload.awaitCommits(primary);
    }

    Node member(Role role) {
        return switch (role) {
            case PRIMARY -> primary;
            case FORMER -> former;
            case THIRD -> cluster.members.others(primary, former).getFirst();
        };
    }

    /** The events that did not happen, each with its reason. */
    List<String> skipped() {
        return List.copyOf(skipped);
    }

    void run(List<Event> events) throws Exception {
        for (Event event : events) {
            if (!isRemedy(event)) {
                awaitPrimary();
            }
            log(
                    "%s (primary %s, former %s)"
                            .formatted(event.text(), primary.name(), former.name()));
            try {
                carryOut(event);
            } catch (SkippedException | SQLException | LabException e) {
                skipped.add(event.text() + ": " + e.getMessage());
                log("skipped " + skipped.getLast());
            }
        }
    }

    /** An operator does not wait for an election to do this. */
    private static boolean isRemedy(Event event) {
        return event == Event.OnCluster.START
                || event == Event.OnCluster.UNSTALL
                || event == Event.OnCluster.REPOSITORY_BACK
                || event instanceof Event.OnMember it && it.action() == Event.Action.FAILOVER;
    }

    private void carryOut(Event event) throws Exception {
        switch (event) {
            case Event.OnCluster action -> onCluster(action);
            case Event.OnMember(Event.Action action, Role role) -> onMember(action, member(role));
            case Event.Pause(int seconds) -> Thread.sleep(Duration.ofSeconds(seconds));
            case Event.WriteWal(int megabytes) -> onPrimary().writeWal(megabytes);
        }
    }

    private void onCluster(Event.OnCluster action) throws Exception {
        switch (action) {
            case BACKLOG -> {
                onPrimary().writeBacklog();
                catchUp();
            }
            case CHECKPOINT -> onPrimary().checkpoint();
            case SPREAD_CHECKPOINT -> onPrimary().beginSpreadCheckpoint();
            case RESTARTPOINT -> {
                for (Node node : cluster.running()) {
                    if (node != primary) {
                        node.execute("checkpoint");
                    }
                }
            }
            case CATCH_UP -> catchUp();
            case CRASH_BACKEND -> {
                onPrimary().crashBackend();
                cluster.within(ELECTION, () -> !primary.isPrimary());
            }
            case START -> {
                cluster.startStoppedMembers();
                leaderless = false;
            }
            case UNSTALL -> cluster.links.unstall();
            case REPOSITORY_AWAY -> cluster.repository.goAway();
            case REPOSITORY_BACK -> cluster.repository.comeBack();
        }
    }

    private void onMember(Event.Action action, Node node) throws Exception {
        if (!ChainCluster.runs(node)) {
            throw new SkippedException(node.name() + " is down");
        }
        switch (action) {
            case CRASH_POSTMASTER -> node.killPostmaster();
            case SWITCHOVER -> switchOver(node);
            case FAILOVER -> {
                request(node, "/failover", "{\"candidate\": \"%s\"}".formatted(node.name()));
                forced.add(node);
                leaderless = false;
                awaitPrimary();
            }
            case POWER_LOSS -> cluster.cutPower(node);
            case LOSE_HOST -> cluster.loseHost(node);
            case STOP -> node.stop();
            case STALL -> cluster.links.stall(node);
        }
    }

    private PrimaryEvents onPrimary() throws SkippedException {
        if (leaderless) {
            throw new SkippedException("there is no primary");
        }
        return new PrimaryEvents(primary);
    }

    private void catchUp() throws SkippedException {
        List<Node> streaming =
                cluster.running().stream().filter(node -> !cluster.links.isStalled(node)).toList();
        List<Node> lagging = cluster.lagging(onPrimary().primary(), streaming, CATCH_UP);
        if (!lagging.isEmpty()) {
            throw new SkippedException(lagging.getFirst().name() + " has not caught up");
        }
    }

    /** In synchronous mode, the primary accepts only one standby, which may be the other one. */
    private void switchOver(Node candidate) throws Exception {
        Node leader = onPrimary().primary();
        String body = "{\"leader\": \"" + leader.name() + "\", \"candidate\": \"%s\"}";
        try {
            request(leader, "/switchover", body.formatted(candidate.name()));
        } catch (SkippedException e) {
            log(e.getMessage());
            Node other = cluster.members.others(leader, candidate).getFirst();
            request(leader, "/switchover", body.formatted(other.name()));
        }
    }

    /** A request whose status is unknown can still take effect, so it is not skipped. */
    private void request(Node node, String path, String body) throws Exception {
        // A daemon that has just been started does not respond yet.
        if (!cluster.within(ELECTION, () -> node.status("/cluster") == 200)) {
            throw new SkippedException(node.name() + " does not respond");
        }
        HttpResponse<String> response = node.request("POST", path, body);
        String text = "HTTP " + response.statusCode() + " " + response.body().strip();
        if (response.statusCode() != 200 && !text.contains("status unknown")) {
            throw new SkippedException(text);
        }
        log(text);
    }

    /** Once the wait has been in vain, later events do not repeat it. */
    private void awaitPrimary() throws Exception {
        if (leaderless || cluster.running().isEmpty()) {
            leaderless = !findPrimary();
        } else {
            leaderless = !cluster.within(ELECTION, this::findPrimary);
        }
    }

    private boolean findPrimary() throws InterruptedException {
        Optional<Node> found = TestCluster.primaryAmong(cluster.running());
        if (found.isPresent() && found.get() != primary) {
            former = primary;
            primary = found.get();
        }
        return found.isPresent() && (!forced.contains(primary) || confirmLosses());
    }

    /** The operator has accepted the loss of what the candidate lacks, and of nothing else. */
    private boolean confirmLosses() {
        // The commits are read first, because a later one need not be in the query's snapshot.
        List<Commit> acknowledged = workload.commits();
        try {
            Set<String> rows = Set.copyOf(primary.column(CommitWriter.SELECT_IDS));
            acknowledged.stream()
                    .filter(commit -> !rows.contains(commit.id()))
                    .forEach(confirmedLosses::add);
        } catch (SQLException e) {
            return false; // The primary has just stopped.
        }
        forced.remove(primary);
        return true;
    }

    /** Ends all faults, waits for the cluster to recover, and checks it. */
    void finish() throws Exception {
        awaitPrimary();
        log("end of the chain");
        cluster.repository.comeBack();
        cluster.links.unstall();
        cluster.startStoppedMembers();
        // The primary can still change, for example if a manual failover is pending.
        cluster.within(Checks.PATIENCE, () -> findPrimary() && standbysHaveCaughtUp());
        if (!findPrimary()) {
            throw new AssertionError("the cluster has no primary");
        }
        workload.awaitCommits(primary);
        workload.stop();
        log("checks, with the primary " + primary.name());
        workload.assertNoSplitBrain();
        List<Commit> kept = new ArrayList<>(workload.commits());
        kept.removeAll(confirmedLosses);
        new Checks(cluster, primary, Checks.PATIENCE).all(kept);
    }

    /** The only operator's step: the manual prescribes it after an interrupted rewind. */
    private boolean standbysHaveCaughtUp() throws Exception {
        List<Node> lagging = cluster.lagging(primary, cluster.nodes(), Duration.ofSeconds(2));
        for (Node node : lagging) {
            if (hasInterruptedRewind(node)) {
                log("reinitializing " + node.name());
                request(node, "/reinitialize", "{\"force\": true}");
            }
        }
        return lagging.isEmpty();
    }

    /** Whether the member has logged that since the last line of {@link #log}. */
    private static boolean hasInterruptedRewind(Node node) throws IOException {
        return node.logLines("").reversed().stream()
                .takeWhile(line -> !line.startsWith("== "))
                .anyMatch(line -> line.contains("pg_rewind was interrupted"));
    }

    /** Writes to {@code chain.log}, and to the log of each member. */
    void log(String text) throws IOException {
        String line = "== %s %s%n".formatted(LocalTime.now().truncatedTo(ChronoUnit.MILLIS), text);
        Files.writeString(
                cluster.members.lab().directory().resolve("chain.log"),
                line,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        for (Node node : cluster.members.nodes()) {
            Files.writeString(node.log(), line, StandardOpenOption.APPEND);
        }
    }

    @Override
    public void close() {
        workload.close();
    }
}
