package io.matriarch.dcs.raft;

import io.matriarch.backend.Attempts;
import io.matriarch.backend.Lifetime;
import io.matriarch.dcs.raft.Wire.Answer;
import io.matriarch.dcs.raft.Wire.Failure;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Machine;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.dcs.raft.machine.ReplyCodec;
import io.matriarch.dcs.raft.machine.Request;
import io.matriarch.dcs.raft.machine.RequestCodec;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * Gets commands into the Raft log and their replies back, within a deadline. A request keeps its
 * number when it is sent again, to the same member or another, so it is applied at most once.
 *
 * <p>A slow leader, a dead one and one behind a firewall look the same at first. So if a reply is
 * late, the client pings that member, and asks the others for their leader. A leader that responds
 * to the ping has the request, and gets no second copy. Otherwise its followers are asked to
 * forward the request. The first reply to any copy counts. Thread-safe.
 */
final class Submission {
    /** The wait for one member before the others are asked too, while replies are fast. */
    static final Duration PROMPT = Duration.ofMillis(250);

    /** Slow replies and long calls stretch that wait up to this. */
    private static final Duration LONGEST_ROUND = Duration.ofSeconds(1);

    /** Even a call with a short deadline asks the members no more often than this. */
    private static final Duration SHORTEST_ROUND = Duration.ofMillis(100);

    /** The first wait before a follower gets another copy to forward. It doubles each time. */
    private static final Duration FORWARD_AGAIN = Duration.ofMillis(1500);

    /** How long requests go through a follower before the leader is tried directly again. */
    private static final Duration FORWARDING_PERIOD = Duration.ofSeconds(10);

    /** A request that is late by this much is no longer applied. */
    private static final Duration LATE = Duration.ofSeconds(5);

    private static final Duration LONGEST_BUDGET = Duration.ofSeconds(30);
    private static final Duration FRESH = Duration.ofSeconds(20);

    /** The reply to a command, and when it was first sent, on the caller's clock. */
    record Result(Reply reply, long sentAt) {}

    /** A copy of a request that has no response yet. */
    private record Copy(Optional<ManagedChannel> channel, long sentAt, Duration forwardAgain) {}

    private record Response(Route route, Copy copy, Answer answer) {}

    private final String process = UUID.randomUUID().toString();
    private final AtomicLong sequences = new AtomicLong();
    private final Lifetime lifetime = new Lifetime("embedded Raft");
    private final Wire wire;
    private final List<Address> members;
    private final Ticker ticker;
    private final SeenClock clock;
    private volatile Route lastRoute;
    private volatile long lastReplyNanos;
    private volatile Deadline retryDirectly = after(Duration.ZERO);

    Submission(Wire wire, List<Address> members, Ticker ticker) {
        this.wire = wire;
        this.members = members;
        this.ticker = ticker;
        this.lastRoute = Route.direct(members.get(0));
        this.clock = new SeenClock(ticker, FRESH.toNanos() + 1);
    }

    /** Running calls make no further attempt. */
    void close() {
        lifetime.end();
    }

    /** The route of the last reply. */
    Route leader() {
        return lastRoute;
    }

    /** The name of this client in the replicated state. */
    String process() {
        return process;
    }

    /** The replicated clock, which the watch updates too. */
    SeenClock clock() {
        return clock;
    }

    /** For a command that may be applied any number of times and at any time. */
    Result read(Command command, String what, Deadline deadline) {
        Request request = new Request(process, 0, 0, command);
        Result result = new Call(request, what, false, deadline).run();
        if (result.reply() instanceof Reply.View view) {
            clock.read(view.now(), result.sentAt());
        }
        return result;
    }

    /** For a command that must be applied at most once. */
    Result write(Command command, String what, Deadline deadline) {
        long sequence = sequences.incrementAndGet();
        if (deadline.passed()) {
            throw new DcsException.NotApplied(
                    "could not " + what + ": timed out before the request could be sent");
        }
        refreshClock(what, deadline);
        Request request = new Request(process, sequence, notAfter(deadline), command);
        return new Call(request, what, true, deadline).run();
    }

    private void refreshClock(String what, Deadline deadline) {
        if (ticker.nanos() - clock.last().at() > FRESH.toNanos()) {
            read(new Command.Read(""), what, deadline);
        }
    }

    private long notAfter(Deadline deadline) {
        SeenClock.Sight last = clock.last();
        long elapsed = Math.max(0, ticker.nanos() - last.at());
        long budget = Math.min(deadline.remaining().toNanos(), LONGEST_BUDGET.toNanos());
        return last.clock() + Math.min(elapsed + budget + LATE.toNanos(), Machine.LONGEST_REQUEST);
    }

    private static Deadline after(Duration time) {
        return Deadline.after(Ticker.system(), time);
    }

    /** One command, from its first copy to its reply. */
    private final class Call extends Attempts<Result> {
        private final byte[] message;
        private final String what;
        private final boolean writes;
        private final long sentAt = ticker.nanos();
        private final long startedAt = System.nanoTime();
        private final long longestRound =
                Math.min(deadline.remainingNanos() / 3, LONGEST_ROUND.toNanos());
        private final Route first =
                retryDirectly.passed() ? Route.direct(lastRoute.member()) : lastRoute;
        private final Map<Route, Copy> pending = new HashMap<>();
        private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
        private final Set<Route> usedInRound = new HashSet<>();

        /** Each member's last response to a direct request; the most recent comes last. */
        private final Map<Address, Answer> answers = new LinkedHashMap<>();

        /** Empty until the first copy has been sent. */
        private Optional<Deadline> nextRound = Optional.empty();

        private boolean askingAll;

        Call(Request request, String what, boolean writes, Deadline deadline) {
            super(lifetime, deadline);
            this.message = RequestCodec.encode(request);
            this.what = what;
            this.writes = writes;
        }

        @Override
        protected Optional<Result> attempt() {
            if (nextRound.isEmpty()) {
                send(first);
                nextRound = Optional.of(after(round()));
            } else if (nextRound.get().passed() && responses.isEmpty()) {
                pending.keySet().forEach(route -> wire.connection(route.member()).check());
                askAll();
            }
            long wait = Math.min(nextRound.get().remainingNanos(), deadline.remainingNanos());
            try {
                return Optional.ofNullable(responses.poll(wait, TimeUnit.NANOSECONDS))
                        .flatMap(this::handle);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failure("interrupted");
            }
        }

        @Override
        protected boolean isUnderway() {
            return !responses.isEmpty();
        }

        private void askAll() {
            askingAll = true;
            usedInRound.clear();
            // After changes of the voters, none of the configured members may be left.
            Stream.concat(members.stream(), wire.knownMembers().stream())
                    .map(Route::direct)
                    .forEach(this::send);
            // Nothing notifies a client of the end of an election.
            nextRound = Optional.of(after(round()));
        }

        /** Replies that are as slow as the last one cause no further requests. */
        private Duration round() {
            long backoff = Math.max(2 * lastReplyNanos, (System.nanoTime() - startedAt) / 8);
            long round = Math.min(Math.max(PROMPT.toNanos(), backoff), longestRound);
            return Duration.ofNanos(Math.max(round, SHORTEST_ROUND.toNanos()));
        }

        /** Sends a copy, unless the route has one that can still get a reply. */
        private void send(Route route) {
            boolean draining = isRejectedByAll() && !doubt.isRaised();
            if (timeIsUp() || draining || !usedInRound.add(route)) {
                return;
            }
            Copy earlier = pending.get(route);
            if (earlier != null) {
                if (!mayBeLost(route, earlier)) {
                    return;
                }
                doubt.raiseIf(writes);
            }
            Optional<ManagedChannel> channel = wire.channel(route.member());
            Wire.Way way = route.forwarded() ? Wire.Way.FORWARDED : Wire.Way.LOG;
            var answer = wire.send(route.member(), way, message, deadline.remaining());
            Duration again =
                    earlier == null ? FORWARD_AGAIN : earlier.forwardAgain().multipliedBy(2);
            Copy copy = new Copy(channel, System.nanoTime(), again);
            pending.put(route, copy);
            answer.thenAccept(received -> responses.add(new Response(route, copy, received)));
        }

        /** The client cannot check the connection from a follower to its leader. */
        private boolean mayBeLost(Route route, Copy copy) {
            return copy.channel().filter(wire.connection(route.member())::uses).isEmpty()
                    || route.forwarded()
                            && System.nanoTime() - copy.sentAt() >= copy.forwardAgain().toNanos();
        }

        private Optional<Result> handle(Response response) {
            Route route = response.route();
            Answer answer = response.answer();
            pending.remove(route, response.copy());
            if (answer instanceof Answer.Content content) {
                remember(route);
                lastReplyNanos = System.nanoTime() - response.copy().sentAt();
                return Optional.of(new Result(ReplyCodec.decode(content.bytes()), sentAt));
            }
            if (!route.forwarded()) {
                answers.remove(route.member());
                answers.put(route.member(), answer);
            }
            doubt.raiseIf(writes && mayBeInLog(answer));
            checkAuthentication();
            Optional<Address> leader = leaderNamedBy(answer);
            if (leader.isPresent()) {
                send(Route.direct(leader.get()));
                if (isUnresponsive(leader.get())) {
                    send(Route.through(route.member()));
                }
            } else if (!askingAll) {
                askAll();
            }
            return Optional.empty();
        }

        private void remember(Route route) {
            if (route.forwarded() && !route.equals(first)) {
                retryDirectly = after(FORWARDING_PERIOD);
            }
            lastRoute = route;
        }

        private boolean isUnresponsive(Address member) {
            return wire.connection(member).isUnresponsive(round().dividedBy(2));
        }

        /** A single member that rejects the client may be the one that is misconfigured. */
        private boolean isRejectedByAll() {
            return members.stream()
                    .map(answers::get)
                    .allMatch(
                            answer ->
                                    answer instanceof Answer.Failed failed
                                            && failed.failure() == Failure.NOT_TRUSTED);
        }

        private void checkAuthentication() {
            boolean mayHaveWritten = doubt.isRaised() || writes && !pending.isEmpty();
            if (isRejectedByAll() && !mayHaveWritten) {
                throw new DcsException.Misconfigured(
                        "authentication failed with every Raft member ("
                                + describe(members.get(0))
                                + "); check password, cafile, certfile and keyfile in section"
                                + " raft");
            }
        }

        @Override
        protected DcsException unanswered() {
            if (nextRound.isEmpty()) {
                return failure("timed out before the request could be sent");
            }
            Optional<Address> leader =
                    answers.values().stream()
                            .flatMap(answer -> leaderNamedBy(answer).stream())
                            .reduce((earlier, later) -> later);
            if (leader.isPresent()) {
                return failure(describe(leader.get()));
            }
            return failure(
                    answers.values().stream().anyMatch(Answer.NotLeader.class::isInstance)
                            ? "embedded Raft has no leader"
                            : describe(first.member()));
        }

        private String describe(Address member) {
            Answer last = answers.get(member);
            if (last instanceof Answer.Failed failed) {
                return failed.detail();
            }
            return last == null || pending.containsKey(Route.direct(member))
                    ? member + ": " + CallFailures.TIMED_OUT
                    : "embedded Raft has no leader";
        }

        private DcsException failure(String reason) {
            doubt.raiseIf(writes && !(pending.isEmpty() && responses.isEmpty()));
            return new DcsException.NotApplied("could not " + what + ": " + reason);
        }
    }

    private static boolean mayBeInLog(Answer answer) {
        return !(answer instanceof Answer.Failed failed) || failed.failure() == Failure.UNKNOWN;
    }

    /** Can be a member that the configuration does not list, because it has replaced another. */
    private static Optional<Address> leaderNamedBy(Answer answer) {
        return answer instanceof Answer.NotLeader follower
                ? follower.leader().map(Group::address)
                : Optional.empty();
    }
}
