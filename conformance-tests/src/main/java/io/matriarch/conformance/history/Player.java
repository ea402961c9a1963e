package io.matriarch.conformance.history;

import io.matriarch.conformance.history.Action.Target;
import io.matriarch.spi.DcsTraits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Plays a plan: each seat acts on a lane of its own, and one more lane spoils links and servers. A
 * step begins at its time, or when the step before it on its lane has ended. When all lanes have
 * ended every fault is undone, and the clients show that they work again.
 */
public final class Player {
    private final World world;
    private final Recorder recorder;
    private final List<Seat> seats;

    private record Due(long at, Step step) {}

    private Player(World world) {
        this.world = world;
        this.recorder = new Recorder(world);
        AtomicInteger texts = new AtomicInteger();
        this.seats =
                IntStream.range(0, Step.SEATS)
                        .mapToObj(seat -> Seat.taken(world, recorder, seat, texts))
                        .toList();
    }

    /**
     * Plays a plan in a fresh world, which it leaves open.
     *
     * @throws ClientBroken if a client could not be opened or closed
     */
    public static History play(List<Step> plan, World world) {
        return new Player(world).play(plan);
    }

    private History play(List<Step> plan) {
        // Connections are made before the first fault; a client that never had one is no history.
        together(
                seat ->
                        () -> {
                            seat.enter();
                            until(world.timing().recovery(), seat::read);
                        });
        long began = recorder.now();
        List<Due> due = due(plan, began);
        List<Runnable> lanes = new ArrayList<>();
        for (int i = 0; i < seats.size(); i++) {
            int number = i;
            Seat seat = seats.get(i);
            lanes.add(
                    () ->
                            lane(
                                    due,
                                    s -> s.action().target() == Target.CLIENT && s.seat() == number,
                                    seat::act));
        }
        lanes.add(() -> lane(due, s -> s.action().target() != Target.CLIENT, this::inflict));
        sideBySide(lanes);
        mendAll();
        long healed = recorder.now();
        recover();
        DcsTraits traits = seats.get(0).traits();
        sideBySide(List.of(() -> seats.forEach(Seat::leave)));
        return recorder.history(began, healed, traits, world.stalls());
    }

    private List<Due> due(List<Step> plan, long began) {
        List<Duration> offsets = Step.offsets(plan, world.timing().ttl());
        return IntStream.range(0, plan.size())
                .mapToObj(i -> new Due(began + offsets.get(i).toNanos(), plan.get(i)))
                .toList();
    }

    private void lane(
            List<Due> due,
            java.util.function.Predicate<Step> mine,
            java.util.function.Consumer<Step> act) {
        for (Due each : due) {
            if (mine.test(each.step())) {
                world.passUntil(each.at());
                act.accept(each.step());
            }
        }
    }

    private void inflict(Step step) {
        recorder.trouble(step.seat(), step.action(), () -> world.inflict(step));
    }

    private void mendAll() {
        inflict(new Step(0, 0, Action.MEND, 0));
        for (int seat = 0; seat < Step.SEATS; seat++) {
            inflict(new Step(0, seat, Action.HEAL, 0));
        }
    }

    /**
     * Everybody reads and writes, members touch and renew or acquire; then one writes, all are told
     * of it and read it.
     */
    private void recover() {
        together(seat -> () -> recover(seat));
        Seat writer = seats.get(Step.SEATS - 1);
        Asked written = writer.overwrite();
        if (written.applied()) {
            while (!isOver(written.completed(), world.timing().mending()) && !told(written)) {
                world.passUntil(recorder.now() + Duration.ofMillis(10).toNanos());
            }
        }
        together(seat -> seat::read);
    }

    private boolean told(Asked written) {
        return seats.stream()
                .filter(Seat::isMember)
                .allMatch(seat -> recorder.hinted(seat.client(), written.invoked()));
    }

    private void recover(Seat seat) {
        Duration patience = world.timing().recovery();
        until(patience, seat::read);
        if (seat.isMember()) {
            until(patience, seat::touch);
            Asked renewed = until(patience, seat::renew);
            if (!renewed.applied()) {
                // Where nobody holds the lease any more, somebody has to get it.
                seat.read();
                until(patience, seat::acquire);
            }
        }
        until(patience, seat::overwrite);
    }

    /** Repeats a call until the store answers it. */
    private Asked until(Duration patience, Supplier<Asked> call) {
        long start = recorder.now();
        Asked asked = call.get();
        while (!asked.answered() && !isOver(start, patience)) {
            world.passUntil(recorder.now() + Duration.ofMillis(20).toNanos());
            asked = call.get();
        }
        return asked;
    }

    /** The time that the machine takes away is given again, but a store may never answer. */
    private boolean isOver(long start, Duration patience) {
        long now = recorder.now();
        long most = patience.multipliedBy(3).toNanos();
        long excuse = Math.min(most, Stall.excuse(world.stalls(), start, now));
        return now - start - patience.toNanos() - excuse >= 0;
    }

    private void together(java.util.function.Function<Seat, Runnable> action) {
        sideBySide(seats.stream().map(action).toList());
    }

    /** Lets all lanes end, also if a client breaks in one of them, which ends the history. */
    private void sideBySide(List<Runnable> lanes) {
        Queue<ClientBroken> broken = new ConcurrentLinkedQueue<>();
        world.together(
                lanes.stream().<Runnable>map(lane -> () -> unlessBroken(lane, broken)).toList());
        if (!broken.isEmpty()) {
            mendAll();
            seats.forEach(seat -> unlessBroken(seat::leave, broken));
            throw broken.peek();
        }
    }

    private static void unlessBroken(Runnable lane, Queue<ClientBroken> broken) {
        try {
            lane.run();
        } catch (ClientBroken e) {
            broken.add(e);
        }
    }
}
