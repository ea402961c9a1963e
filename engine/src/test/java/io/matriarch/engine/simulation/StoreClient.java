package io.matriarch.engine.simulation;

import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * One daemon's way to the store. A call takes effect when its request arrives, if it arrives; the
 * clock that the backend sees is the daemon's, at the moment of sending.
 */
final class StoreClient implements StorePort {
    private final World world;
    private final StoreService service;
    private final Node node;
    private final Observer observer;
    private final DaemonLane lane;
    private LateTtlDcs dcs;
    private final Map<Lane, Deque<Call<?>>> waiting = new EnumMap<>(Lane.class);
    private long sendingAt;
    private boolean missedHints;
    private Set<String> reportedMembers = Set.of();
    private Consumer<Set<EntryKind>> listener = hint -> {};

    StoreClient(
            World world,
            StoreService service,
            Observer observer,
            Node node,
            DaemonLane lane,
            DcsSettings timing) {
        this.observer = observer;
        this.world = world;
        this.service = service;
        this.node = node;
        this.lane = lane;
        // As a daemon opens it: the engine tells the backend of changes only.
        connect(timing);
        service.onReplacement(() -> connect(dcs.wanted()));
        for (Lane each : Lane.values()) {
            waiting.put(each, new ArrayDeque<>());
        }
    }

    private void connect(DcsSettings timing) {
        Ticker sending = () -> sendingAt;
        missedHints = dcs != null;
        Dcs opened =
                service.provider()
                        .open(
                                service.config(Optional.of(node.name()), timing, sending),
                                this::hint);
        dcs = new LateTtlDcs(opened, timing, world, node.storeLink());
    }

    void listen(Consumer<Set<EntryKind>> to) {
        listener = to;
    }

    void close() {
        dcs.close();
    }

    @Override
    public Scope scope() {
        return service.scope();
    }

    @Override
    public DcsTraits traits() {
        return service.traits(dcs.traits());
    }

    @Override
    public <T> void submit(
            Lane on,
            Duration budget,
            BiFunction<Dcs, Deadline, T> call,
            Consumer<StoreAnswer<T>> to) {
        Deque<Call<?>> queue = waiting.get(on);
        queue.addLast(new Call<>(on, lane.nanos() + budget.toNanos(), call, to));
        if (queue.size() == 1) {
            queue.peekFirst().send();
        }
    }

    private void hint(Set<EntryKind> changed) {
        if (!service.serves() || !node.storeLink().isWhole()) {
            missedHints = true;
            return;
        }
        lane.timer(node.noise("DCS watch").millis(1, 40), () -> report(changed));
    }

    private void report(Set<EntryKind> changed) {
        boolean reported =
                changed.isEmpty() || changed.stream().anyMatch(service.kind()::reportsRewriteOf);
        if (!reported && changed.contains(EntryKind.MEMBER)) {
            Set<String> members = service.snapshot().members().keySet();
            reported = !members.equals(reportedMembers);
            reportedMembers = members;
        }
        if (reported) {
            listener.accept(changed);
        }
    }

    /** The watch is connected again: whatever was missed, look. */
    void reconnected() {
        if (missedHints && service.serves() && node.storeLink().isWhole()) {
            missedHints = false;
            lane.timer(node.noise("DCS reconnect").millis(5, 800), () -> listener.accept(Set.of()));
        }
    }

    /** One call on its way there and back. */
    private final class Call<T> {
        private final Lane on;
        private final RandomStream noise;
        private final Deque<Call<?>> queue;
        private final long deadlineAt;
        private final BiFunction<Dcs, Deadline, T> call;
        private final Consumer<StoreAnswer<T>> to;
        private final List<StoreCall.Operation> operations = new ArrayList<>();
        private long sentAt;
        private long sentAtMember;
        private boolean answered;
        private boolean withdrawn;

        private Call(
                Lane on,
                long deadlineAt,
                BiFunction<Dcs, Deadline, T> call,
                Consumer<StoreAnswer<T>> to) {
            this.on = on;
            this.noise = node.noise(on.name()).split();
            this.queue = waiting.get(on);
            this.deadlineAt = deadlineAt;
            this.call = call;
            this.to = to;
        }

        private void send() {
            sentAt = world.nanos();
            sentAtMember = lane.nanos();
            long left = deadlineAt - sentAtMember;
            if (left <= 0) {
                lane.execute(() -> giveUp(true));
                return;
            }
            lane.after(
                    Duration.ofNanos(left + (noise.chance(0.1) ? noise.millis(1, 249) : 0)),
                    () -> giveUp(noise.chance(0.2) && operations.isEmpty()));
            StoreLink link = node.storeLink();
            if (link.holdsUp(on)) {
                return;
            }
            if (link.refuses() || service.state() == StoreService.State.STOPPED) {
                lane.timer(noise.millis(1, 30), () -> giveUp(true));
            } else if (link.requestsPass() && service.serves()) {
                long commit = service.commitsSlowly() ? noise.millis(1_000, 3_000) : 0;
                world.after(latency() + link.delay(on).toNanos() + commit, this::arrive);
            } else if (noise.chance(0.3)) {
                // Retransmitted for a while: it may still get through, perhaps too late.
                world.after(noise.millis(100, 45_000), this::arrive);
            }
        }

        private long latency() {
            if (service.state() == StoreService.State.SLOW || node.storeLink().isSlow()) {
                return noise.chance(0.2) ? noise.millis(1_000, 20_000) : noise.millis(50, 2_500);
            }
            return noise.chance(0.02) ? node.hiccup(noise, 50, 900) : noise.millis(1, 12);
        }

        private void arrive() {
            if (lane.isFrozen() && noise.chance(0.5)) {
                // Still in the frozen process: it leaves when that thaws.
                lane.execute(this::apply);
            } else {
                apply();
            }
        }

        private void apply() {
            StoreLink link = node.storeLink();
            if (withdrawn || !link.requestsPass() || !service.serves()) {
                return;
            }
            // Not after the deadline as the backend sees it: it looked when it sent.
            sendingAt = sentAtMember;
            Ticker sending = () -> sentAtMember;
            ObservedDcs observed =
                    new ObservedDcs(
                            dcs, service::holder, service.kind(), sentAt, sentAtMember, this::note);
            StoreAnswer<T> answer = attempt(observed, new Deadline(sending, deadlineAt));
            service.arm();
            boolean lost = noise.chance(link.lossRate()) || !link.repliesPass();
            if (!lost) {
                lane.timer(latency(), () -> deliver(answer));
            }
        }

        private void note(StoreCall.Operation operation) {
            operations.add(operation);
            observer.atStore(node, operation);
        }

        private StoreAnswer<T> attempt(Dcs through, Deadline deadline) {
            try {
                return new StoreAnswer.Answered<>(call.apply(through, deadline));
            } catch (DcsException.NotApplied e) {
                return failed(StoreAnswer.Kind.NOT_APPLIED, e);
            } catch (DcsException.OutcomeUnknown e) {
                return failed(StoreAnswer.Kind.OUTCOME_UNKNOWN, e);
            } catch (DcsException.Misconfigured e) {
                return failed(StoreAnswer.Kind.MISCONFIGURED, e);
            }
        }

        private StoreAnswer<T> failed(StoreAnswer.Kind kind, DcsException e) {
            return new StoreAnswer.Failed<>(kind, e.getMessage());
        }

        private void giveUp(boolean neverSent) {
            if (!answered) {
                operations.clear();
                withdrawn = neverSent;
                Ticker sending = () -> sentAtMember;
                deliver(
                        attempt(
                                new UnansweredDcs(dcs, neverSent),
                                new Deadline(sending, deadlineAt)));
            }
        }

        private void deliver(StoreAnswer<T> answer) {
            if (answered) {
                return;
            }
            answered = true;
            operations.forEach(operation -> observer.answered(node, operation));
            to.accept(answer);
            queue.removeFirst();
            if (!queue.isEmpty()) {
                queue.peekFirst().send();
            }
        }
    }
}
