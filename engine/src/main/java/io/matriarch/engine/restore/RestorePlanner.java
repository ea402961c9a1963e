package io.matriarch.engine.restore;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.procedure.MemberProgress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Turns the operator's command into an order. Each method throws a {@link Refusal} if the command
 * does not fit the state of the restore.
 *
 * @param responses the members that have responded, with their state if they have one
 * @param skipped members that the operator has declared to be down
 */
public record RestorePlanner(
        ClusterView view, Map<String, Optional<RestoreState>> responses, List<String> skipped) {

    /** The message says why, and what to do. */
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refusal(String message) {
            super(message);
        }
    }

    /** A planner for the members that have reported this progress. */
    public static RestorePlanner of(
            ClusterView view, Map<String, MemberProgress> progress, List<String> skipped) {
        Map<String, Optional<RestoreState>> states = new TreeMap<>();
        progress.forEach((name, member) -> states.put(name, RestoreState.of(member.state())));
        return new RestorePlanner(view, states, skipped);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new Refusal(message);
        }
    }

    private Optional<MaintenanceRun> run() {
        return MaintenanceRunCodec.read(view)
                .filter(run -> run.procedure().equals(MaintenanceRun.RESTORE));
    }

    private Stream<RestoreState> states() {
        return responses.values().stream().flatMap(Optional::stream);
    }

    /** The unfinished restore. If the DCS has lost it, the members still know it. */
    public Optional<RestoreOrder> current() {
        return run().map(run -> RestoreOrder.in(run.data()))
                .or(
                        () ->
                                states().map(RestoreState::order)
                                        .max(
                                                Comparator.comparingInt(RestoreOrder::attempt)
                                                        .thenComparing(
                                                                order -> order.cutover().stage())));
    }

    private RestoreOrder unfinished() {
        return current()
                .orElseThrow(
                        () ->
                                new Refusal(
                                        "no restore is in progress; give a target, such as --to-time"));
    }

    private boolean isRunning(RestoreOrder.Goal goal) {
        return run().filter(MaintenanceRun::isRunByDaemons).isPresent()
                && unfinished().goal() == goal;
    }

    private boolean hasPrimary() {
        return view.leader().filter(view::isInService).isPresent();
    }

    /**
     * The members that can restore, the best first. The member will lead after a promotion, so one
     * in the leader's site is preferred. The restore should slow down no commit.
     */
    public List<String> candidates() {
        Optional<String> site = view.leaderMember().flatMap(Member::site);
        return responses.keySet().stream()
                .sorted(
                        Comparator.comparing(this::mustNotLead)
                                .thenComparing(name -> !getsAllWal(name))
                                .thenComparing(view::isLeader)
                                .thenComparing(
                                        name -> !view.members().get(name).placement().isIn(site))
                                .thenComparing(view.sync()::names))
                .toList();
    }

    /** Only the operator's choice makes such a member the leader. */
    public boolean mustNotLead(String name) {
        return view.members().get(name).tags().nofailover() && !view.isLeader(name);
    }

    /** The last WAL of a primary that shuts down does not reach the archive. */
    private boolean getsAllWal(String name) {
        return view.isInService(name)
                && (view.isLeader(name) || !view.members().get(name).tags().nostream());
    }

    /** Begins a restore, or gives the unfinished one another target. */
    public RestoreOrder recover(String newId, String host, RestoreTarget target, boolean promote) {
        RestoreOrder.Goal goal = promote ? RestoreOrder.Goal.PROMOTE : RestoreOrder.Goal.RECOVER;
        RestoreOrder order =
                current()
                        .orElse(
                                new RestoreOrder(
                                        newId,
                                        host,
                                        target,
                                        RestoreOrder.Goal.RECOVER,
                                        RestoreOrder.Origin.TARGET,
                                        List.of(),
                                        0,
                                        0,
                                        Cutover.NONE,
                                        Optional.empty(),
                                        false));
        if (isRunning(goal) && order.target().equals(target) && !order.isTest()) {
            return withMembers(order);
        }
        require(
                !order.cutover().hasSwitched()
                        && !order.cutover().isUnderWay()
                        && states().noneMatch(RestoreState::held),
                "an earlier restore has begun a cutover; end it first, with "
                        + (run().isPresent() && order.cutover().isUnderWay()
                                ? "--promote or --rollback"
                                : hasPrimary() ? "--finish" : "--abandon"));
        require(
                order.host().equals(host),
                order.host()
                        + " has the files of an earlier restore; use that member, or run --discard first");
        return attempt(order, goal).with(target, RestoreOrder.Origin.TARGET);
    }

    /** Begins a restore test. */
    public RestoreOrder test(String newId, String host, RestoreTarget target) {
        requireOnlyTest();
        return recover(newId, host, target, false).with(target, RestoreOrder.Origin.TEST);
    }

    /**
     * Cancels a restore test, and discards its data. A test holds no member, so one that has left
     * the DCS is skipped; a later test removes its files. A member with the data of another restore
     * keeps it.
     */
    public RestoreOrder endTest() {
        requireOnlyTest();
        RestoreOrder order = unfinished();
        Map<String, Optional<RestoreState>> members = new TreeMap<>(responses);
        members.values().removeIf(state -> state.filter(it -> !it.order().isTest()).isPresent());
        List<String> gone =
                Stream.of(order.host()).filter(host -> !view.members().containsKey(host)).toList();
        return new RestorePlanner(view, members, gone)
                .remove(false)
                .with(order.target(), RestoreOrder.Origin.TEST);
    }

    /**
     * Whether the unfinished restore is a test. Without a run in the DCS, all members must agree.
     */
    public boolean hasOnlyTest() {
        return current().filter(RestoreOrder::isTest).isPresent()
                && (run().isPresent() || states().allMatch(state -> state.order().isTest()));
    }

    /**
     * The members that may run a scheduled test, the best first. The primary is spared the load
     * unless the cluster has no other member, not even one that is down.
     */
    public List<String> testCandidates() {
        boolean alone =
                view.members().size() == 1
                        && view.leaderMember().flatMap(Member::term).stream()
                                .allMatch(term -> term.members().size() <= 1);
        return candidates().stream()
                .filter(name -> view.isLeader(name) ? alone : view.isInService(name))
                .sorted(Comparator.comparing(view.sync()::names))
                .toList();
    }

    private void requireOnlyTest() {
        require(
                current().isEmpty() || hasOnlyTest(),
                "another restore is in use, and a test does not replace it");
    }

    /** The way out if neither data set can be brought into service. */
    public RestoreOrder abandon() {
        require(
                !hasPrimary() || isRunning(RestoreOrder.Goal.ABANDON),
                "the cluster has a primary; use --promote, --rollback, --finish or --discard");
        return withMembers(unfinished().nextAttempt(RestoreOrder.Goal.ABANDON, Optional.empty()));
    }

    public RestoreOrder promote() {
        return cutOver(RestoreOrder.Goal.PROMOTE, DataSet.RESTORED);
    }

    public RestoreOrder rollback() {
        return cutOver(RestoreOrder.Goal.ROLLBACK, DataSet.PREVIOUS);
    }

    private RestoreOrder cutOver(RestoreOrder.Goal goal, DataSet incoming) {
        RestoreOrder order = unfinished();
        Cutover cutover = order.cutover();
        require(
                order.goal() != RestoreOrder.Goal.REMOVE
                        && order.goal() != RestoreOrder.Goal.ABANDON,
                "the restore is being ended; see matriarchctl list");
        boolean same = run().isPresent() && order.goal() == goal;
        if (same && cutover.stage() == Cutover.Stage.RESUMED && hasPrimary()) {
            return withMembers(order);
        }
        if (goal == RestoreOrder.Goal.ROLLBACK
                && cutover.isUnderWay()
                && skipped.contains(order.host())) {
            // Both data sets of the host are lost, so the other members go on with what they have.
            return cancel(
                    order.with(
                            cutover.resumedOn(0)
                                    .endedOn(cutover.serving().orElse(DataSet.PREVIOUS))));
        }
        requireHost(order);
        if (isRunning(goal)) {
            return withMembers(order);
        }
        if (cutover.serves(incoming)) {
            require(
                    cutover.isCancellable(),
                    "the cluster already runs on the "
                            + incoming.text()
                            + " data; end the restore with "
                            + (cutover.hasSwitched() ? "--finish" : "--discard"));
            return cancel(order);
        }
        return attempt(order, goal);
    }

    private RestoreOrder cancel(RestoreOrder order) {
        return withMembers(order.nextAttempt(RestoreOrder.Goal.CANCEL, Optional.empty()));
    }

    private RestoreOrder attempt(RestoreOrder order, RestoreOrder.Goal goal) {
        requireHost(order);
        require(
                !isRunning(RestoreOrder.Goal.CANCEL)
                        || !skipped.isEmpty() && !order.cutover().isUnderWay(),
                "the last cutover is still being cancelled; see matriarchctl list");
        if (goal.isCutover() && !order.cutover().isUnderWay()) {
            require(
                    !DynamicConfig.settings(view.config().orElse(Map.of())).settings().pause(),
                    "maintenance mode is on; run matriarchctl resume first");
            require(
                    goal == RestoreOrder.Goal.ROLLBACK || !hasPrimary() || getsAllWal(order.host()),
                    order.host()
                            + " does not stream from the primary, so a rollback would lose commits; see matriarchctl explain");
        }
        return withMembers(
                order.with(order.cutover().withPrimary(hasPrimary()))
                        .nextAttempt(goal, Optional.empty()));
    }

    private void requireHost(RestoreOrder order) {
        require(
                responses.containsKey(order.host()),
                "the restoring member " + order.host() + " does not respond; start its daemon");
    }

    /**
     * @param finish the operator has said {@code --finish}, and not {@code --discard}
     */
    public RestoreOrder remove(boolean finish) {
        RestoreOrder order = unfinished();
        Cutover cutover = order.cutover();
        if (isRunning(RestoreOrder.Goal.REMOVE)) {
            return withMembers(order);
        }
        require(
                run().isEmpty() || !cutover.isUnderWay(),
                "a cutover is unfinished; complete it with --promote or --rollback");
        require(
                finish || cutover.serves(DataSet.PREVIOUS),
                "the restored data has been promoted; use --finish to delete the previous data, or --rollback");
        require(
                !finish || cutover.hasSwitched() || run().isEmpty(),
                "the restored data has not been promoted; use --promote, or --discard to delete it");
        require(
                hasPrimary() || !cutover.hasSwitched() && states().noneMatch(RestoreState::held),
                "the cluster has no primary, so the data that would be deleted may still be needed; see matriarchctl explain, or use --abandon");
        return withMembers(
                order.with(cutover.endedOn(cutover.serving().orElse(order.incoming())))
                        .nextAttempt(RestoreOrder.Goal.REMOVE, Optional.empty()));
    }

    /** A held member is not fenced, so only the operator can leave one out. */
    private RestoreOrder withMembers(RestoreOrder order) {
        Set<String> needed = new TreeSet<>(Set.of(order.host()));
        if (order.goal().isCutover()) {
            needed.addAll(view.members().keySet());
        }
        current()
                .filter(last -> last.cutover().isUnderWay() || isRunning(RestoreOrder.Goal.CANCEL))
                .ifPresent(last -> needed.addAll(last.members()));
        for (String name : needed) {
            require(
                    responses.containsKey(name) || skipped.contains(name),
                    "member %1$s does not respond; start its daemon, or make sure that its PostgreSQL is stopped and add --skip %1$s"
                            .formatted(name));
        }
        for (String name : skipped) {
            require(
                    !view.members().containsKey(name),
                    "cannot skip "
                            + name
                            + ", which is still registered in the DCS; if it is down, wait until its key has expired");
        }
        require(!responses.isEmpty(), "no member responds");
        return order.among(List.copyOf(new TreeSet<>(responses.keySet())));
    }
}
