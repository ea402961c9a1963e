package io.matriarch.engine.restore;

import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.RunFacts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The facts of a run, with the order and the members' states decoded.
 *
 * @param states of the members that have responded with one, also from an earlier attempt
 */
record RestoreFacts(RunFacts raw, RestoreOrder order, Map<String, RestoreState> states) {
    static RestoreFacts of(RunFacts raw) {
        Map<String, RestoreState> states = new TreeMap<>();
        raw.members()
                .forEach(
                        (name, progress) ->
                                RestoreState.of(progress.state())
                                        .ifPresent(state -> states.put(name, state)));
        return new RestoreFacts(raw, RestoreOrder.in(raw.run().data()), states);
    }

    String me() {
        return raw.me();
    }

    String host() {
        return order.host();
    }

    Cutover cutover() {
        return order.cutover();
    }

    /** The member's state in this attempt. */
    Optional<RestoreState> state(String member) {
        return Optional.ofNullable(states.get(member)).filter(state -> state.isOf(order));
    }

    boolean hasDone(String member, RestoreStep step) {
        return state(member).filter(state -> state.done().contains(step)).isPresent();
    }

    boolean isReleased(String member) {
        return raw.members().containsKey(member)
                && !(states.containsKey(member) && states.get(member).held());
    }

    boolean all(Predicate<String> condition) {
        return order.members().stream().allMatch(condition);
    }

    boolean allAreHeld() {
        return all(name -> hasDone(name, RestoreStep.HOLD));
    }

    /** The member is back in the HA loop, and leads or streams. */
    boolean hasRejoined(String member) {
        return state(member).isPresent() && isReleased(member) && raw.view().isInService(member);
    }

    /** All members have rejoined, so only the check of the WAL archive is left. */
    boolean isVerifying() {
        return raw.run().isDone(RestoreStep.REJOIN.text());
    }

    List<String> primaries() {
        return order.members().stream()
                .filter(name -> state(name).filter(RestoreState::primary).isPresent())
                .toList();
    }

    /** The leader, if it runs a primary on this timeline or a later one. */
    Optional<String> leaderSince(int timeline) {
        return raw.view()
                .leaderMember()
                .filter(leader -> leader.timeline() >= timeline)
                .map(Member::name)
                .filter(raw.view()::isInService);
    }

    private Stream<Term> terms() {
        return raw.view().members().values().stream().flatMap(member -> member.term().stream());
    }

    /** The holder of the leader key, and the leader of each member's newest term. */
    Stream<String> lastLeaders() {
        return Stream.concat(raw.view().leader().stream(), terms().map(Term::leader));
    }

    /** The highest timeline number that the DCS or a member knows. */
    int highestTimeline() {
        Stream<Integer> inTerms = terms().map(term -> term.timelines().highest());
        return Stream.concat(inTerms, states.values().stream().map(RestoreState::timeline))
                .reduce(raw.view().timeline(), Math::max);
    }

    Directive.Write record(Cutover next) {
        return order.with(next).storeIn(raw.run());
    }

    Directive run(RestoreStep step) {
        return RestoreTask.of(step, order);
    }

    /** The first of these steps that this member has not done. */
    Optional<Directive> firstOpen(RestoreStep... steps) {
        return Stream.of(steps).filter(step -> !hasDone(me(), step)).findFirst().map(this::run);
    }
}
