package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** One {@link CommitWriter} for each member of a {@link TestCluster}. */
public final class Workload implements AutoCloseable {
    private final TestCluster cluster;
    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
    private final List<Thread> writers = new ArrayList<>();

    private Workload(TestCluster cluster) {
        this.cluster = cluster;
    }

    public static Workload start(TestCluster cluster) {
        return start(cluster, cluster.nodes());
    }

    /** Starts writers on these members only. */
    public static Workload start(TestCluster cluster, List<Node> nodes) {
        return start(cluster, nodes, "", CommitWriter.USUAL_PAUSE);
    }

    /** The same with options for their sessions, and this pause between two commits. */
    static Workload start(TestCluster cluster, List<Node> nodes, String options, Duration pause) {
        Workload workload = new Workload(cluster);
        for (Node node : nodes) {
            CommitWriter writer =
                    new CommitWriter(
                            node.name(),
                            node.address(),
                            cluster.lab().password(),
                            options,
                            pause,
                            workload.commits::add);
            Thread thread = new Thread(writer, "writer-" + node.name());
            thread.setDaemon(true);
            thread.start();
            workload.writers.add(thread);
        }
        return workload;
    }

    public List<Commit> commits() {
        return List.copyOf(commits);
    }

    CommitHistory history() {
        return new CommitHistory(commits());
    }

    /** Waits until the member has acknowledged 20 more commits, which takes about a second. */
    public void awaitCommits(Node node) {
        long since = System.nanoTime();
        cluster.await(
                "commits on " + node.name(),
                () ->
                        commits.stream()
                                        .filter(
                                                c ->
                                                        c.member().equals(node.name())
                                                                && c.sent() > since)
                                        .count()
                                >= 20);
    }

    public void assertNoSplitBrain() {
        assertThat(history().overlaps()).as("split-brain").isEmpty();
    }

    public void assertNoLoss(Node primary) throws SQLException {
        // The history is read first: a later commit need not be in the query's snapshot.
        CommitHistory history = history();
        assertThat(history.losses(Set.copyOf(primary.column(CommitWriter.SELECT_IDS))))
                .as("data loss on %s", primary.name())
                .isEmpty();
    }

    /** Returns when the writers have ended, so that the tables no longer change. */
    public void stop() throws InterruptedException {
        close();
        for (Thread writer : writers) {
            writer.join();
        }
    }

    /** A writer that waits for its server ends when the cluster is stopped. */
    @Override
    public void close() {
        writers.forEach(Thread::interrupt);
    }
}
