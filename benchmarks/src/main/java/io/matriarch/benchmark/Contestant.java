package io.matriarch.benchmark;

import io.matriarch.benchmark.measuring.Health;
import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan.Product;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberFile;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Signals;
import io.matriarch.lab.WriterGroup;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One product's cluster, which is hurt and measured. Used by one thread. */
final class Contestant {
    private static final Duration LOOK = Duration.ofMillis(25);
    private static final Duration START = Duration.ofMinutes(3);
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final Duration CALM = Duration.ofSeconds(3);

    /** A row sent sooner after a fault may still have been taken before it struck. */
    private static final Duration SETTLE = Duration.ofMillis(300);

    /** Longer than a generated cluster's lease. {@link Fault#DCS_OUTAGE} has it in its title. */
    private static final Duration DCS_OUTAGE = Duration.ofSeconds(12);

    private final Product product;
    private final Lab lab;
    private final Workload workload;
    private final Health health;
    private final LeaseWatch lease;
    private final Ending ending;
    private final Random random;
    private final Duration loopWait;
    private final boolean synchronous;
    private boolean leaderFromCrash;
    private boolean restartLostNode = true;

    /**
     * @param loopWait the fault strikes at a random instant of so long a span: a daemon that looks
     *     once a loop has no lucky or unlucky phase
     * @param synchronous whether commits wait for a standby
     */
    Contestant(
            Product product,
            Lab lab,
            Workload workload,
            Ending ending,
            Random random,
            Duration loopWait,
            boolean synchronous) {
        this.product = product;
        this.lab = lab;
        this.workload = workload;
        this.health = new Health(lab);
        this.lease = new LeaseWatch(lab, MemberFile.LEADER_KEY);
        this.ending = ending;
        this.random = random;
        this.loopWait = loopWait;
        this.synchronous = synchronous;
    }

    Product product() {
        return product;
    }

    Lab lab() {
        return lab;
    }

    /** Starts the cluster and creates its tables. */
    void start() throws LabException, InterruptedException {
        lab.startStoreOnly();
        workload.configure();
        for (LabMember member : lab.members()) {
            lab.startDaemon(member);
        }
        String leader = awaitHealthy("cluster startup", START);
        try (Connection connection = connect(leader)) {
            MemberWriter.makeTable(connection);
        } catch (SQLException e) {
            throw new LabException("could not create the test table: " + e.getMessage(), e);
        }
        workload.load(leader);
    }

    /**
     * Hurts the cluster once, and returns when it is healthy again.
     *
     * @param leaseAge a node is lost so long after a renewal of its lease, which needs an etcd
     *     without TLS; if empty, at a random point of the HA loop
     */
    Round round(Fault fault, Optional<Duration> leaseAge)
            throws LabException, InterruptedException {
        String before =
                awaitHealthy(
                        "waiting for a healthy cluster before \"" + fault.title() + "\"", PATIENCE);
        if (leaderFromCrash && fault.causesCrashRecovery()) {
            // A leader from a crash handover does not hand over again, until a switchover.
            switchOver(before);
            before = awaitHealthy("recovery after an unmeasured switchover", PATIENCE);
            leaderFromCrash = false;
        }
        emptyTable(before);
        Ledger ledger = new Ledger();
        WriterGroup writers = new WriterGroup(ledger);
        try {
            workload.prepare(before);
            writers.startRemote(lab.members(), lab.password());
            Round round = underWrites(fault, leaseAge, ledger);
            if (!round.successor().equals(round.primary())) {
                leaderFromCrash = fault.causesCrashRecovery();
            }
            return round;
        } finally {
            writers.stop();
            workload.release();
        }
    }

    /**
     * Loses the primary's node and leaves it down, so no round can follow. That saves its crash
     * recovery and rewind, which take longer than the outage.
     */
    Round loseNodePermanently() throws LabException, InterruptedException {
        restartLostNode = false;
        return round(Fault.NODE_LOST, Optional.empty());
    }

    private Round underWrites(Fault fault, Optional<Duration> leaseAge, Ledger ledger)
            throws LabException, InterruptedException {
        pause(calmAndPartOfALoop());
        String leader =
                awaitHealthy(
                        "waiting for a healthy cluster before \"" + fault.title() + "\"", PATIENCE);
        if (!ledger.movedSince(System.nanoTime() - CALM.toNanos())) {
            throw new LabException("no client can write to " + leader);
        }
        if (fault == Fault.NODE_LOST && leaseAge.isPresent()) {
            awaitRenewal();
            pause(leaseAge.get());
        }
        // Without one nobody may take over.
        Optional<String> awaited = synchronous ? Optional.of(awaitedStandby()) : Optional.empty();
        String victim = fault.ofStandby() ? awaited.orElseThrow() : leader;
        workload.verifyAndResumeReplay(leader);
        if (fault == Fault.DCS_OUTAGE) {
            return closeDcsPorts(victim, ledger);
        }
        if (fault.ofStore()) {
            return afterTheStore(fault, victim, ledger);
        }
        if (fault == Fault.DAEMON_STOPPED) {
            return stopDaemon(victim, ledger);
        }
        long struck = System.nanoTime();
        strike(fault, victim);
        long effective = System.nanoTime() + SETTLE.toNanos();
        await(
                "waiting for writes after \"" + fault.title() + "\"",
                () -> ledger.movedSince(effective));
        if (fault == Fault.NODE_LOST && restartLostNode) {
            lab.restartNode(leader);
        }
        if (fault == Fault.STANDBY_FROZEN) {
            for (ProcessHandle process : server(victim)) {
                Signals.thaw(process.pid());
            }
        }
        String successor =
                restartLostNode
                        ? awaitHealthy("recovery after \"" + fault.title() + "\"", PATIENCE)
                        : awaitRemainingMembers();
        long healed = System.nanoTime();
        long outage = outageNanos(ledger, struck);
        return round(
                fault, victim, successor, ledger, outage, struck, healed, OptionalLong.empty());
    }

    /** Waits until the remaining standby is the synchronous one, which can stall commits too. */
    private String awaitRemainingMembers() throws LabException, InterruptedException {
        if (synchronous) {
            awaitedStandby();
        }
        pause(CALM);
        return lab.await("waiting for a leader", PATIENCE, it -> it.leader().isPresent())
                .leader()
                .orElseThrow();
    }

    /** Waits for one more commit, so that an outage that has not ended yet counts too. */
    private long outageNanos(Ledger ledger, long struck) throws LabException, InterruptedException {
        long now = System.nanoTime();
        await("waiting for writes in the recovered cluster", () -> ledger.movedSince(now));
        return ledger.outageNanos(struck, System.nanoTime());
    }

    private Round closeDcsPorts(String leader, Ledger ledger)
            throws LabException, InterruptedException {
        DcsFirewall.close(lab);
        long struck = System.nanoTime();
        try {
            pause(DCS_OUTAGE);
        } finally {
            DcsFirewall.open();
        }
        long back = System.nanoTime();
        // A leader can still be demoted just after the DCS has returned.
        pause(CALM);
        long calm = System.nanoTime();
        await("waiting for writes after the DCS outage", () -> ledger.movedSince(calm));
        String successor = awaitHealthy("recovery after the DCS outage", PATIENCE);
        long healed = System.nanoTime();
        long outage = outageNanos(ledger, struck);
        OptionalLong resumed = OptionalLong.of(ledger.firstSince(back).orElseThrow() - back);
        return round(Fault.DCS_OUTAGE, leader, successor, ledger, outage, struck, healed, resumed);
    }

    /** The old primary may accept writes for a while after the signal, so they do not count. */
    private Round stopDaemon(String leader, Ledger ledger)
            throws LabException, InterruptedException {
        Process daemon = lab.daemon(leader);
        CompletableFuture<Long> exit = daemon.onExit().thenApply(exited -> System.nanoTime());
        long struck = System.nanoTime();
        daemon.destroy();
        await(
                "waiting for writes after SIGTERM",
                () -> ledger.firstOfOthers(leader, struck).isPresent());
        await("waiting for the daemon to exit", exit::isDone);
        lab.startDaemon(lab.member(leader));
        String successor = awaitHealthy("recovery after SIGTERM", PATIENCE);
        long healed = System.nanoTime();
        long outage = outageNanos(ledger, struck);
        OptionalLong exitNanos = OptionalLong.of(exit.join() - struck);
        return round(
                Fault.DAEMON_STOPPED, leader, successor, ledger, outage, struck, healed, exitNanos);
    }

    /** Nobody leads any more when the store is back, so a leader has to be found first. */
    private Round afterTheStore(Fault fault, String leader, Ledger ledger)
            throws LabException, InterruptedException {
        // No phase of a client's attempts to connect is lucky each time.
        Duration away = Duration.ofSeconds(lab.plan().ttl()).plus(calmAndPartOfALoop());
        long back = fault == Fault.STORE_BACK ? killStore(away) : freezeStore(away);
        await("waiting for writes after the DCS outage", () -> ledger.movedSince(back));
        String successor = awaitHealthy("recovery after the DCS outage", PATIENCE);
        long outage = ledger.firstSince(back).orElseThrow() - back;
        return round(
                fault,
                leader,
                successor,
                ledger,
                outage,
                back,
                System.nanoTime(),
                OptionalLong.empty());
    }

    /** Tells when the store was seen to serve again. */
    private long killStore(Duration away) throws LabException, InterruptedException {
        for (Process server : lab.storeServers()) {
            server.destroyForcibly().waitFor();
        }
        pause(away);
        lab.startStore();
        await("DCS startup", lab::storeServes);
        return System.nanoTime();
    }

    /** Tells when the store was let go on. */
    private long freezeStore(Duration away) throws LabException, InterruptedException {
        for (Process server : lab.storeServers()) {
            Signals.freeze(server.pid());
        }
        try {
            pause(away);
        } finally {
            for (Process server : lab.storeServers()) {
                Signals.thaw(server.pid());
            }
        }
        return System.nanoTime();
    }

    private Duration calmAndPartOfALoop() {
        return CALM.plusMillis(random.nextLong(loopWait.toMillis()));
    }

    /**
     * @param extraNanos until the daemon's exit, or from the end of a DCS outage until a commit
     */
    private Round round(
            Fault fault,
            String victim,
            String successor,
            Ledger ledger,
            long outage,
            long struck,
            long healed,
            OptionalLong extraNanos)
            throws LabException {
        return new Round(
                product,
                fault,
                victim,
                successor,
                outage,
                ledger.overlapNanos(struck, healed),
                healed - struck,
                fault == Fault.DAEMON_STOPPED ? extraNanos : OptionalLong.empty(),
                fault == Fault.DCS_OUTAGE ? extraNanos : OptionalLong.empty(),
                lostCommits(ledger, successor),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /** The clients still write, so only the commits before the query's snapshot count. */
    private long lostCommits(Ledger ledger, String primary) throws LabException {
        long now = System.nanoTime();
        try (Connection connection = connect(primary)) {
            return ledger.lostBetween(Long.MIN_VALUE, now, MemberWriter.ids(connection));
        } catch (SQLException e) {
            throw new LabException("could not read the test table: " + e.getMessage(), e);
        }
    }

    /**
     * A renewal is seen by the time that is left: it jumps up. The store counts whole seconds, so
     * one that comes each second is not seen; a leader that lives has renewed within its ttl.
     */
    private void awaitRenewal() throws LabException, InterruptedException {
        long since = System.nanoTime();
        Duration ttl = Duration.ofSeconds(lab.plan().ttl());
        long before = lease.secondsLeft();
        while (System.nanoTime() - since < ttl.toNanos()) {
            pause(LOOK);
            long left = lease.secondsLeft();
            if (left > before) {
                return;
            }
            before = left;
        }
    }

    private void strike(Fault fault, String victim) throws LabException, InterruptedException {
        switch (fault) {
            case SWITCHOVER -> switchOver(victim);
            case BACKEND_KILLED -> killBackend(victim);
            case POSTMASTER_KILLED, STANDBY_KILLED -> postmaster(victim).destroyForcibly();
            case NODE_LOST -> lab.loseNode(victim);
            case STANDBY_FROZEN -> {
                for (ProcessHandle process : server(victim)) {
                    Signals.freeze(process.pid());
                }
            }
        }
    }

    private void switchOver(String leader) throws LabException, InterruptedException {
        String candidate = synchronous ? awaitedStandby() : candidateBeside(leader);
        try {
            lab.rest().switchover(lab.member(leader), leader, candidate);
        } catch (LabException e) {
            // After a long checkpoint or replay, the request times out but the switchover goes on.
            System.err.println(
                    product.title() + ": " + e.getMessage() + "; waiting for " + candidate);
        }
        await(
                "waiting for the switchover to " + candidate,
                () -> lab.picture().leader().equals(Optional.of(candidate)));
    }

    private void killBackend(String member) throws LabException {
        try (Connection connection = connect(member)) {
            Signals.kill(Workload.number(connection, "select pg_backend_pid()"));
        } catch (SQLException e) {
            throw new LabException("could not start a backend to kill: " + e.getMessage(), e);
        }
    }

    private String candidateBeside(String leader) throws LabException, InterruptedException {
        Optional<String> awaited = lab.picture().synchronousStandby();
        if (awaited.isPresent()) {
            return awaited.get();
        }
        List<String> others =
                lab.picture().rows().stream()
                        .map(ClusterPicture.Row::name)
                        .filter(name -> !name.equals(leader))
                        .toList();
        if (others.isEmpty()) {
            throw new LabException("no replica to switch over to");
        }
        return others.get(random.nextInt(others.size()));
    }

    /** The member that commits wait for. */
    private String awaitedStandby() throws LabException, InterruptedException {
        long since = System.nanoTime();
        while (System.nanoTime() - since < PATIENCE.toNanos()) {
            Optional<String> standby = lab.picture().synchronousStandby();
            if (standby.isPresent()) {
                return standby.get();
            }
            pause(LOOK);
        }
        throw late("waiting for a synchronous standby", PATIENCE);
    }

    /** All processes of its PostgreSQL. */
    private List<ProcessHandle> server(String member) throws LabException {
        ProcessHandle postmaster = postmaster(member);
        return Stream.concat(Stream.of(postmaster), postmaster.descendants()).toList();
    }

    private ProcessHandle postmaster(String member) throws LabException {
        long pid = lab.postmaster(lab.member(member));
        return ProcessHandle.of(pid)
                .orElseThrow(
                        () -> new LabException("postmaster process " + pid + " does not exist"));
    }

    private String awaitHealthy(String what, Duration patience)
            throws LabException, InterruptedException {
        long since = System.nanoTime();
        while (System.nanoTime() - since < patience.toNanos()) {
            var leader = health.leaderOfWhole();
            if (leader.isPresent()) {
                return leader.get();
            }
            pause(LOOK);
        }
        throw late(what, patience);
    }

    private interface Wanted {
        boolean holds() throws InterruptedException;
    }

    private void await(String what, Wanted wanted) throws LabException, InterruptedException {
        long since = System.nanoTime();
        while (!wanted.holds()) {
            if (System.nanoTime() - since > PATIENCE.toNanos()) {
                throw late(what, PATIENCE);
            }
            pause(LOOK);
        }
    }

    private LabException late(String what, Duration patience) throws InterruptedException {
        return new LabException(
                product.title()
                        + ": "
                        + what
                        + " took longer than "
                        + patience.toSeconds()
                        + " s; last cluster state:\n"
                        + lab.picture().table());
    }

    /** Every round has the same little data, so that none is slower to copy or to rewind. */
    private void emptyTable(String leader) throws LabException {
        try (Connection connection = connect(leader);
                Statement statement = connection.createStatement()) {
            statement.execute("truncate " + MemberWriter.TABLE);
        } catch (SQLException e) {
            throw new LabException("could not truncate the test table: " + e.getMessage(), e);
        }
    }

    private Connection connect(String member) throws SQLException, LabException {
        return MemberWriter.connectPatiently(
                lab.member(member).publicPostgresPort(), lab.password());
    }

    private void pause(Duration time) throws LabException, InterruptedException {
        if (ending.pause(time)) {
            throw new LabException("interrupted before the benchmark had finished");
        }
    }
}
