package io.matriarch.election;

import io.matriarch.election.FaultSchedule.Fault;
import io.matriarch.election.FaultSchedule.Kind;
import io.matriarch.election.FaultSchedule.Target;
import io.matriarch.faults.Network;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Signals;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Carries out a {@link FaultSchedule} within the assumptions of the election. A fault that would
 * break an assumption is skipped, and the log says so.
 *
 * <p>A restore of the DCS can be detected only by a member that has read the newest state. This
 * class calls that member the informed member. From the restore until a leader has renewed its
 * lease, the informed member gets no fault, and there is no partition and no other restore.
 *
 * <p>A reinitialization must not destroy the last copy of a commit. It is postponed until the
 * member that acknowledged the latest commit holds the leader key, and a standby accepts the
 * request.
 */
final class FaultInjector {
    private static final int SEARCH_ROUNDS = 3;

    /** Seconds after the end of the schedule, for a reinitialization that is still postponed. */
    private static final int OVERTIME = 120;

    /** Ends a fault. */
    private interface Repair {
        void run() throws Exception;
    }

    private record Active(Fault fault, String member, Repair repair) {}

    /** A restore of the DCS after which no leader has renewed its lease yet. */
    private record Restore(String informedMember, long nanoTime) {}

    private final Hosts hosts;
    private final Consumer<String> log;
    private final List<Active> active = new ArrayList<>();
    private Optional<Fault> postponedReinit = Optional.empty();
    private Optional<Restore> restore = Optional.empty();

    FaultInjector(Hosts hosts, Consumer<String> log) {
        this.hosts = hosts;
        this.log = log;
    }

    /** The schedule's clock stands still while a fault is being started or ended. */
    void run(FaultSchedule schedule) throws Exception {
        try {
            for (int second = 0; second <= schedule.end() || isBusy(); second++) {
                int now = second;
                if (postponedReinit.isPresent() && now > schedule.end() + OVERTIME) {
                    throw new AssertionError("no standby could be reinitialized from the backup");
                }
                end(fault -> fault.end() <= now);
                for (Fault fault : schedule.faults()) {
                    if (fault.start() == now) {
                        log.accept(fault.describe() + ": " + begin(fault));
                    }
                }
                if (postponedReinit.isPresent()) {
                    tryReinit(postponedReinit.get(), now);
                }
                TimeUnit.SECONDS.sleep(1);
            }
        } finally {
            end(fault -> true);
        }
    }

    private boolean isBusy() {
        return postponedReinit.isPresent() || !active.isEmpty();
    }

    private void end(Predicate<Fault> due) throws Exception {
        for (Active each : List.copyOf(active)) {
            if (due.test(each.fault())) {
                active.remove(each);
                each.repair().run();
                log.accept("        end of " + each.fault().kind() + " on " + each.member());
            }
        }
    }

    /** Returns what was done, for the log. */
    private String begin(Fault fault) throws Exception {
        forgetSettledRestore();
        switch (fault.kind()) {
            case BACK_UP_DCS:
                hosts.backUpDcs();
                return "done";
            case DELETE_LEADER_KEY:
                return hosts.deleteLeaderKey() ? "done" : "there was no key";
            case REINIT_FROM_OLD_BACKUP:
                postponedReinit = Optional.of(fault);
                return "as soon as a standby accepts it";
            case RESTORE_DCS:
                return restore.isPresent()
                        ? "skipped, the last restore is too recent"
                        : restoreDcs();
            default:
                return beginOn(resolve(fault.target()), fault);
        }
    }

    private void forgetSettledRestore() {
        restore = restore.filter(last -> !hasLeaderRenewedSince(last.nanoTime()));
    }

    /** Tries the fault's own target first, and then the other standby. */
    private void tryReinit(Fault fault, int now) throws IOException, InterruptedException {
        forgetSettledRestore();
        Target other =
                fault.target() == Target.FIRST_STANDBY
                        ? Target.SECOND_STANDBY
                        : Target.FIRST_STANDBY;
        for (Target target : List.of(fault.target(), other)) {
            String member = resolve(target);
            if (restore.isEmpty()
                    && !isDown(member)
                    && hosts.key("leader").equals(resolve(Target.PRIMARY))
                    && hosts.beginRestore(member)) {
                Fault begun = new Fault(now, fault.kind(), target, fault.seconds());
                active.add(new Active(begun, member, () -> hosts.finishRestore(member)));
                postponedReinit = Optional.empty();
                log.accept(begun.describe() + ": " + member);
                return;
            }
        }
    }

    private String beginOn(String member, Fault fault) throws Exception {
        boolean partition = fault.kind().isPartition();
        if (restore.filter(last -> partition || last.informedMember().equals(member)).isPresent()) {
            return "skipped, "
                    + restore.get().informedMember()
                    + " must stay reachable after the restore";
        }
        if (!partition && isDown(member)) {
            return "skipped, " + member + " is already killed, frozen or being restored";
        }
        Repair repair = inject(member, fault.kind());
        if (fault.kind().lasts()) {
            active.add(new Active(fault, member, repair));
        }
        return member;
    }

    private Repair inject(String member, Kind kind) throws Exception {
        List<String> others = new ArrayList<>(hosts.members());
        others.remove(member);
        return switch (kind) {
            case KILL_NODE -> {
                hosts.killNode(member);
                yield () -> hosts.startDaemon(member);
            }
            case KILL_DAEMON -> {
                hosts.killDaemon(member);
                yield () -> hosts.startDaemon(member);
            }
            case CRASH_POSTGRES -> {
                hosts.killPostmaster(member);
                yield () -> {};
            }
            case FREEZE_DAEMON -> freeze(List.of(hosts.daemon(member)));
            case FREEZE_DAEMON_AND_POSTGRES ->
                    freeze(
                            Stream.concat(
                                            Stream.of(hosts.daemon(member)),
                                            hosts.postgres(member).stream())
                                    .toList());
            case ISOLATE ->
                    cut(member, Stream.concat(others.stream(), Stream.of(Network.HUB)).toList());
            case CUT_FROM_DCS -> cut(member, List.of(Network.HUB));
            case CUT_FROM_MEMBERS -> cut(member, others);
            default -> throw new IllegalArgumentException(kind + " affects no member");
        };
    }

    private Repair cut(String member, List<String> others) throws Exception {
        hosts.cut(member, others);
        return () -> hosts.reconnect(member, others);
    }

    private static Repair freeze(List<ProcessHandle> processes) throws LabException {
        signal(processes, true);
        return () -> signal(processes, false);
    }

    private static void signal(List<ProcessHandle> processes, boolean freeze) throws LabException {
        for (ProcessHandle process : processes) {
            try {
                // The guardian may have killed the process, and its id may have been reused.
                if (!process.isAlive()) {
                    continue;
                }
                if (freeze) {
                    Signals.freeze(process.pid());
                } else {
                    Signals.thaw(process.pid());
                }
            } catch (LabException e) {
                if (process.isAlive()) {
                    throw e;
                }
            }
        }
    }

    private String resolve(Target target) {
        String primary = hosts.history().latest().orElseThrow().member();
        List<String> standbys =
                hosts.members().stream().filter(member -> !member.equals(primary)).toList();
        return switch (target) {
            case PRIMARY -> primary;
            case FIRST_STANDBY -> standbys.get(0);
            case SECOND_STANDBY -> standbys.get(1);
        };
    }

    private boolean isDown(String member) {
        return active.stream()
                .anyMatch(
                        each -> each.member().equals(member) && !each.fault().kind().isPartition());
    }

    /** A leader that commits later than one ttl after the restore has renewed its lease since. */
    private boolean hasLeaderRenewedSince(long nanoTime) {
        Commit latest = hosts.history().latest().orElseThrow();
        return latest.sent() - nanoTime > TimeUnit.SECONDS.toNanos(Plans.TTL + Plans.LOOP_WAIT)
                && hosts.key("leader").equals(latest.member());
    }

    private String restoreDcs() throws Exception {
        end(fault -> fault.kind().isPartition());
        for (int round = 0; round < SEARCH_ROUNDS; round++) {
            List<String> state = electionState();
            Optional<String> informed = awaitReader();
            // The state cannot change between the comparison and the restore.
            hosts.cut(Network.HUB, hosts.members());
            try {
                if (informed.isPresent() && state.equals(electionState())) {
                    hosts.restoreDcs();
                    restore = Optional.of(new Restore(informed.get(), System.nanoTime()));
                    return "done, " + informed.get() + " has read the newest state";
                }
            } finally {
                hosts.reconnect(Network.HUB, hosts.members());
            }
        }
        return "skipped, no running member is known to have read the newest state";
    }

    private List<String> electionState() {
        return Stream.of("leader", "sync", "history").map(hosts::key).toList();
    }

    /** Waits for a member without a fault that reads the DCS after this call. */
    private Optional<String> awaitReader() throws IOException, InterruptedException {
        // The timestamp is in whole seconds, and a read that ends now may have begun earlier.
        long after = Instant.now().getEpochSecond() + 1;
        for (int poll = 0; poll < 4 * (Plans.LOOP_WAIT + 2); poll++) {
            TimeUnit.MILLISECONDS.sleep(250);
            for (String member : hosts.members()) {
                if (!isDown(member) && hosts.dcsLastSeen(member) > after) {
                    return Optional.of(member);
                }
            }
        }
        return Optional.empty();
    }
}
