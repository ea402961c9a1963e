package io.matriarch.conformance.history;

import io.matriarch.conformance.history.Reply.Result;
import io.matriarch.spi.Outcome.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What the history tells of how calls end. */
final class AnswerChecks {
    private AnswerChecks() {}

    /** O1: a call ends in one of the ways of the contract. */
    static List<Finding> knownEndings(History history) {
        return history.calls().stream()
                .filter(call -> call.ended(Result.BROKEN))
                .map(call -> new Finding("a call threw " + call.reply().detail(), List.of(call)))
                .toList();
    }

    /** O2: while no answer can come, nothing is refused, proven, written or read. */
    static List<Finding> noAnswerFromNowhere(History history) {
        List<Finding> findings = new ArrayList<>();
        for (Asked call : history.calls()) {
            if (history.wasSevered(call) && (call.ended(Result.REFUSED) || claims(call, history))) {
                findings.add(
                        new Finding(
                                "a call returned a result while the DCS was unreachable",
                                List.of(call)));
            }
        }
        return findings;
    }

    /** A touch that has nothing to write may be answered from memory (M3). */
    private static boolean claims(Asked call, History history) {
        boolean asks =
                switch (call.action()) {
                    case READ -> history.traits().linearizableReads();
                    case ACQUIRE, RENEW, WRITE, DELETE -> true;
                    default -> false;
                };
        return asks && call.applied();
    }

    /** D1: a call ends by its deadline. */
    static List<Finding> deadlinesKept(History history) {
        return history.calls().stream()
                .filter(
                        call ->
                                call.completed() - call.deadline()
                                        > Timing.GRACE.toNanos()
                                                + history.excuse(call.invoked(), call.completed()))
                .map(
                        call ->
                                new Finding(
                                        String.format(
                                                "a call ended %.1f ms after its deadline",
                                                Asked.millis(call.completed() - call.deadline())),
                                        List.of(call)))
                .toList();
    }

    /**
     * D4: after the last fault each call is applied again in time. The lease is one member's: the
     * others are answered, and one of all gets it. A store that cannot know the members has no
     * records of them.
     */
    static List<Finding> recovery(History history) {
        long end = history.healed() + history.timing().recovery().toNanos();
        long excused = end + history.excuse(history.healed(), history.ended());
        List<Asked> late =
                history.calls().stream()
                        .filter(call -> call.completed() - history.healed() >= 0)
                        .toList();
        List<Asked> inTime = late.stream().filter(c -> c.completed() - excused <= 0).toList();
        List<Finding> findings = new ArrayList<>();
        List<Lifetime> alive =
                history.clients().stream()
                        .filter(client -> client.closed() - history.healed() > 0)
                        .toList();
        for (Lifetime client : alive) {
            for (Action action : wanted(client)) {
                Predicate<Asked> tried =
                        call -> call.action() == action && call.client().equals(client.client());
                if (inTime.stream()
                        .filter(tried)
                        .noneMatch(c -> c.applied() || mayBeRefused(c, history))) {
                    findings.add(
                            new Finding(
                                    client.client() + " could not " + action + " after recovery",
                                    late.stream().filter(tried).toList()));
                }
            }
        }
        if (inTime.stream().noneMatch(call -> call.applied() && call.proof().isPresent())) {
            findings.add(
                    new Finding(
                            "no member acquired the lease after recovery",
                            late.stream().filter(call -> isOfTheLease(call.action())).toList()));
        }
        return findings;
    }

    private static boolean mayBeRefused(Asked call, History history) {
        return switch (call.action()) {
            case RENEW -> call.ended(Result.REFUSED);
            case TOUCH ->
                    history.unknownMembers()
                            && call.reply().refusal().equals(Optional.of(Refusal.MISSING));
            default -> false;
        };
    }

    private static List<Action> wanted(Lifetime client) {
        return Step.member(client.seat()).isPresent()
                ? List.of(Action.READ, Action.WRITE, Action.TOUCH, Action.RENEW)
                : List.of(Action.READ, Action.WRITE);
    }

    private static boolean isOfTheLease(Action action) {
        return action == Action.ACQUIRE || action == Action.RENEW;
    }
}
