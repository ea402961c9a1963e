package io.matriarch.conformance.history;

import io.matriarch.spi.DcsTraits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The record of one history. Times are nanoseconds on one monotonic clock.
 *
 * @param calls in the order of their invocation
 * @param traits what the clients declared
 * @param unknownMembers whether the store may refuse the records of members as missing
 * @param began when it began
 * @param healed when the last fault was over
 * @param ended when the record ends
 */
public record History(
        List<Asked> calls,
        List<Trouble> troubles,
        List<Hint> hints,
        List<Lifetime> clients,
        List<Stall> stalls,
        Timing timing,
        DcsTraits traits,
        boolean unknownMembers,
        long began,
        long healed,
        long ended) {

    /** A stretch of time. */
    record Interval(long from, long to) {
        boolean contains(Asked call) {
            return from - call.invoked() <= 0 && call.completed() - to < 0;
        }
    }

    Stream<Asked> proofs() {
        return calls.stream().filter(call -> call.applied() && call.proof().isPresent());
    }

    Stream<Asked> reads() {
        return calls.stream().filter(call -> call.applied() && call.snapshot().isPresent());
    }

    /** What a late event between two instants may be excused by. */
    long excuse(long from, long to) {
        return Stall.excuse(stalls, from, to);
    }

    /** The stretches in which neither the servers nor the link of a seat were in trouble. */
    List<Interval> calm(int seat) {
        List<Interval> calm = new ArrayList<>();
        boolean linkWell = true;
        boolean serverWell = true;
        Optional<Long> since = Optional.of(began);
        List<Trouble> concerning =
                troubles.stream()
                        .filter(trouble -> trouble.concerns(seat))
                        .sorted(Comparator.comparingLong(Trouble::began))
                        .toList();
        for (Trouble trouble : concerning) {
            since.ifPresent(from -> calm.add(new Interval(from, trouble.began())));
            if (trouble.action().target() == Action.Target.SERVER) {
                serverWell = trouble.action().ends();
            } else {
                linkWell = trouble.action().ends();
            }
            since = linkWell && serverWell ? Optional.of(trouble.inForce()) : Optional.empty();
        }
        since.ifPresent(from -> calm.add(new Interval(from, ended)));
        return calm;
    }

    /** The stretches in which no answer could reach a seat. */
    List<Interval> severed(int seat) {
        List<Interval> severed = new ArrayList<>();
        for (Action.Target target : List.of(Action.Target.LINK, Action.Target.SERVER)) {
            List<Trouble> changes =
                    troubles.stream()
                            .filter(t -> t.concerns(seat) && t.action().target() == target)
                            .sorted(Comparator.comparingLong(Trouble::began))
                            .toList();
            for (int i = 0; i < changes.size(); i++) {
                if (changes.get(i).action().severs()) {
                    long to = i + 1 < changes.size() ? changes.get(i + 1).began() : ended;
                    severed.add(new Interval(changes.get(i).inForce(), to));
                }
            }
        }
        return severed;
    }

    /** Whether no answer could reach the client during the whole call. */
    boolean wasSevered(Asked call) {
        return severed(call.seat()).stream().anyMatch(gap -> gap.contains(call));
    }

    String slowness() {
        return SlowMachine.note(stalls, began, ended);
    }
}
