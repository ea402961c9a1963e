package io.matriarch.compatibility;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of ours and one of the peer, which go through the same steps at the same time. */
final class Both implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String FIRST = "node1";
    private static final Pattern LEADER =
            Pattern.compile("\"name\": \"(\\w+)\", \"role\": \"(standby_)?leader\"");

    private final Lab ours;
    private final Lab peers;
    private final ExecutorService threads = Executors.newFixedThreadPool(2);

    /** What is done to one of the clusters, or seen of it. */
    @FunctionalInterface
    interface Step<T> {
        T take(Lab lab) throws Exception;
    }

    /** The same of both. */
    record Two<T>(T ours, T peers) {}

    private Both(Lab ours, Lab peers) {
        this.ours = ours;
        this.peers = peers;
    }

    /** Two clusters that have not started yet. */
    static Both prepare(Path home) throws LabException, IOException {
        LabPlan plan = LabPlan.three().timed(20, 2, 5).customized(Both::tagged);
        Lab first = Lab.prepare(plan, home);
        try {
            return new Both(first, Lab.prepare(plan.of(Product.PEER), home));
        } catch (LabException e) {
            first.close();
            throw e;
        }
    }

    private static String tagged(String member, String yaml) {
        return switch (member) {
            case "node2" -> yaml.replace("clonefrom: false", "clonefrom: true, zone: a");
            case "node3" -> yaml.replace("nosync: false", "nosync: true");
            default -> yaml;
        };
    }

    /** Starts both; the first member leads. */
    void start() throws Exception {
        each(
                lab -> {
                    lab.startStoreOnly();
                    lab.startDaemon(lab.member(FIRST));
                    lab.await("a leader", PATIENCE, p -> p.leader().isPresent());
                    lab.startDaemon(lab.member("node2"));
                    lab.startDaemon(lab.member("node3"));
                    return lab.awaitWhole(PATIENCE);
                });
    }

    <T> Two<T> each(Step<T> step) throws Exception {
        Future<T> first = threads.submit(() -> step.take(ours));
        Future<T> second = threads.submit(() -> step.take(peers));
        return new Two<>(result(first), result(second));
    }

    private static <T> T result(Future<T> future) throws Exception {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Hands both to this member, unless it leads them, and waits until both are whole. */
    void lead(String member) throws Exception {
        hand(member);
        awaitLeader(member);
    }

    /** The same for clusters that follow another one, without waiting. */
    void hand(String member) throws Exception {
        each(
                lab -> {
                    long until = System.nanoTime() + PATIENCE.toNanos();
                    String leader = leader(lab);
                    while (!leader.equals(member)) {
                        try {
                            lab.rest().switchover(lab.member(leader), leader, member);
                        } catch (LabException refused) {
                            // A member that was busy for a moment is no candidate in it.
                            if (System.nanoTime() - until > 0) {
                                throw refused;
                            }
                            TimeUnit.MILLISECONDS.sleep(200);
                        }
                        leader = leader(lab);
                    }
                    return leader;
                });
    }

    private static String leader(Lab lab) throws Exception {
        Predicate<String> any = LEADER.asPredicate();
        Matcher leader = LEADER.matcher(awaitAnswer(lab, "/cluster", "a leader", any));
        return leader.find() ? leader.group(1) : "";
    }

    /** A member of another cluster, which both stores may tell of. */
    SealedMember sealedMember() throws Exception {
        return SealedMember.start(ours.directory());
    }

    /** Waits until this member leads both, and all others stream from it. */
    void awaitLeader(String member) throws Exception {
        each(
                lab ->
                        lab.await(
                                member + " leading a whole cluster",
                                PATIENCE,
                                p ->
                                        lab.isWhole(p)
                                                && p.leader().filter(member::equals).isPresent()));
    }

    /** Waits until {@code GET /cluster} of both is as wanted. */
    void awaitCluster(String what, Predicate<String> wanted) throws Exception {
        await("/cluster", what, wanted);
    }

    /** Waits until both answer a path as wanted. */
    void await(String path, String what, Predicate<String> wanted) throws Exception {
        each(lab -> awaitAnswer(lab, path, what, wanted));
    }

    private static String awaitAnswer(Lab lab, String path, String what, Predicate<String> wanted)
            throws Exception {
        long until = System.nanoTime() + PATIENCE.toNanos();
        String last = "";
        while (System.nanoTime() - until < 0) {
            last = Answer.to(lab.member(FIRST), "GET", path).body();
            if (wanted.test(last)) {
                return last;
            }
            // Other processes are watched: there is nothing to be told by.
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new LabException(
                what + " was not seen; the last answer: " + last + "\n" + lab.logs());
    }

    @Override
    public void close() throws IOException {
        try (ours;
                peers) {
            // Both are ended, whatever becomes of the other.
        } finally {
            // The kernel ends what a thread has started with the thread, so these outlive all.
            threads.shutdownNow();
        }
    }
}
