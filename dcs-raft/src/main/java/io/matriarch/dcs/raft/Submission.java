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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * Gets commands into the log and their replies back, within a deadline. A request keeps its number
 * when it is sent again, to the same member or another, so it is applied once at most.
 *
 * <p>A slow leader and a dead one look the same at first. So the client asks other members while it
 * waits, and accepts the response to any copy of the request until the deadline. Thread-safe.
 */
final class Submission {
    private static final Duration SHORTEST_SHARE = Duration.ofMillis(250);
    private static final Duration LONGEST_SHARE = Duration.ofMillis(1500);

    /** An election takes longer than this; nothing tells when it is over. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** A request that is late by this much is not applied any more. */
    private static final Duration LATE = Duration.ofSeconds(5);

    private static final Duration LONGEST_BUDGET = Duration.ofSeconds(30);
    private static final Duration FRESH = Duration.ofSeconds(20);

    /** What an applied command yielded, and when it was sent first on the clock of the caller. */
    record Result(Reply reply, long sentAt) {}

    /** A copy of a request, and when it is sent again if the member has not responded. */
    private record Pending(
            CompletableFuture<Answer> answer, Optional<ManagedChannel> channel, Deadline resend) {}

    private final String process = UUID.randomUUID().toString();
    private final AtomicLong sequences = new AtomicLong();
    private final Lifetime lifetime = new Lifetime("embedded Raft");
    private final Wire wire;
    private final List<Address> members;
    private final Ticker ticker;
    private final SeenClock clock;
    private volatile Address preferred;

    Submission(Wire wire, List<Address> members, Ticker ticker) {
        this.wire = wire;
        this.members = members;
        this.ticker = ticker;
        this.preferred = members.get(0);
        this.clock = new SeenClock(ticker, FRESH.toNanos() + 1);
    }

    /** Calls that are under way make no further attempt. */
    void close() {
        lifetime.end();
    }

    /** Who is asked first: who led the store at the last answer. */
    Address leader() {
        return preferred;
    }

    /** The name under which the store knows this client. */
    String process() {
        return process;
    }

    /** The replicated clock, which others may have seen, too. */
    SeenClock clock() {
        return clock;
    }

    /** A command that may be applied any number of times and at any time. */
    Result read(Command command, String what, Deadline deadline) {
        Request request = new Request(process, 0, 0, command);
        Result result = new Trip(request, what, false, deadline).run();
        if (result.reply() instanceof Reply.View view) {
            clock.read(view.now(), result.sentAt());
        }
        return result;
    }

    /** A command that is applied once at most. */
    Result write(Command command, String what, Deadline deadline) {
        long sequence = sequences.incrementAndGet();
        if (deadline.passed()) {
            throw new DcsException.NotApplied(
                    "could not " + what + ": timed out before the request could be sent");
        }
        refreshClock(what, deadline);
        Request request = new Request(process, sequence, notAfter(deadline), command);
        return new Trip(request, what, true, deadline).run();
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

    /** Limits the time to wait for one member. */
    private static Duration share(Duration wanted) {
        Duration atLeast = wanted.compareTo(SHORTEST_SHARE) < 0 ? SHORTEST_SHARE : wanted;
        return atLeast.compareTo(LONGEST_SHARE) > 0 ? LONGEST_SHARE : atLeast;
    }

    /** One command's way through the members. */
    private final class Trip extends Attempts<Result> {
        private final byte[] message;
        private final String what;
        private final boolean writes;

        /** Others may still send this command to one that froze, until they elect another. */
        private final Set<Address> silent = new HashSet<>();

        private final Map<Address, Pending> pending = new HashMap<>();

        /** The first reply from the state machine, through any member. */
        private final CompletableFuture<Answer> reply = new CompletableFuture<>();

        /** How long a connection may be silent. More copies would only load a slow leader. */
        private final Duration resendAfter = share(deadline.remaining().dividedBy(3));

        private final long sentAt = ticker.nanos();
        private boolean redirected;
        private final Set<Address> mistrustful = new HashSet<>();
        private String trouble = "timed out before the request could be sent";

        Trip(Request request, String what, boolean writes, Deadline deadline) {
            super(lifetime, deadline);
            this.message = RequestCodec.encode(request);
            this.what = what;
            this.writes = writes;
        }

        @Override
        protected Optional<Result> attempt() {
            Address member = preferred;
            Answer answer = send(member);
            if (answer instanceof Answer.Content content) {
                return Optional.of(new Result(ReplyCodec.decode(content.bytes()), sentAt));
            }
            if (answer instanceof Answer.NotLeader other) {
                doubt.raiseIf(writes);
                trouble = "embedded Raft has no leader";
                mistrustful.remove(member);
                follow(member, other);
            } else if (answer instanceof Answer.Failed failed) {
                note(member, failed);
                moveOn(member);
                pause(PAUSE.toNanos());
            }
            return Optional.empty();
        }

        /** A reply may have arrived during the last pause. */
        @Override
        protected boolean isUnderway() {
            return reply.isDone();
        }

        private Answer send(Address member) {
            if (reply.isDone()) {
                return reply.join();
            }
            Duration share =
                    silent.contains(member)
                            ? SHORTEST_SHARE
                            : share(deadline.remaining().dividedBy(Math.max(3, members.size())));
            try {
                Answer answer =
                        reply.applyToEither(request(member), Function.identity())
                                .get(deadline.atMost(share).remainingNanos(), TimeUnit.NANOSECONDS);
                pending.remove(member);
                return answer;
            } catch (TimeoutException e) {
                silent.add(member);
                return new Answer.Failed(Failure.UNKNOWN, "no response from Raft member " + member);
            } catch (ExecutionException e) {
                throw new IllegalStateException("an answer never fails", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                doubt.raiseIf(writes);
                trouble = "interrupted";
                throw unanswered();
            }
        }

        /** Sends the request, unless a recent copy is pending or has an unread response. */
        private CompletableFuture<Answer> request(Address member) {
            Pending earlier = pending.get(member);
            if (earlier != null && !abandon(member, earlier)) {
                return earlier.answer();
            }
            Optional<ManagedChannel> channel = wire.channel(member);
            Deadline resend = Deadline.after(ticker, resendAfter);
            var answer = wire.send(member, Wire.Way.LOG, message, deadline.remaining());
            answer.thenAccept(
                    response -> {
                        if (response instanceof Answer.Content && reply.complete(response)) {
                            preferred = member;
                        }
                    });
            pending.put(member, new Pending(answer, channel, resend));
            return answer;
        }

        /** Stops using the connection of an overdue copy, and returns whether it did. */
        private boolean abandon(Address member, Pending copy) {
            return !copy.answer().isDone()
                    && copy.resend().passed()
                    && copy.channel().filter(used -> wire.abandon(member, used)).isPresent();
        }

        private void note(Address member, Answer.Failed failed) {
            trouble = failed.detail();
            mistrustful.remove(member);
            switch (failed.failure()) {
                case NOT_TRUSTED -> mistrustful.add(member);
                case UNKNOWN -> doubt.raiseIf(writes);
                case NOT_SENT -> {}
            }
            // One alone may be the one that is wrong, while the others are down. An answer that a
            // reader missed, as by a slow handshake, leaves it in no doubt.
            if (mistrustful.containsAll(members) && !doubt.isRaised()) {
                throw new DcsException.Misconfigured(
                        "authentication failed with every Raft member ("
                                + trouble
                                + "); check password, cafile, certfile and keyfile in section"
                                + " raft");
            }
        }

        private void follow(Address member, Answer.NotLeader other) {
            Optional<Address> leader =
                    other.leader()
                            .map(text -> Address.parse(text, "the address of a Raft member"))
                            .filter(each -> !each.equals(member));
            if (leader.isPresent()) {
                // Also one that the section does not name yet, because it replaced another.
                preferred = leader.get();
            } else {
                moveOn(member);
            }
            // During an election two members may send it to and fro.
            if (leader.isEmpty() || redirected) {
                pause(PAUSE.toNanos());
            }
            redirected = leader.isPresent();
        }

        private void moveOn(Address member) {
            if (preferred.equals(member)) {
                // After changes of the voters, none of the configured members may be left.
                List<Address> all =
                        Stream.concat(members.stream(), wire.knownMembers().stream())
                                .distinct()
                                .toList();
                preferred = all.get((all.indexOf(member) + 1) % all.size());
            }
        }

        @Override
        protected DcsException unanswered() {
            return new DcsException.NotApplied("could not " + what + ": " + trouble);
        }
    }
}
