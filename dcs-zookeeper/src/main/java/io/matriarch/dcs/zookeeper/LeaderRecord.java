package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.UpdateWait;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader record: taking it, proving it, giving it up.
 *
 * <p>A proof is a pair of requests. The first is a write, so that a quorum has to agree: it creates
 * the record, takes it over, or only compares its version. The second, sent right behind it, reads
 * the record: it is answered after the write has reached this server. The write alone proves
 * nothing, because the version of a record that somebody deleted and another member created looks
 * like that of the old one. But a record that the read shows as mine, created by the transaction
 * that I know, was mine when the write was carried out.
 *
 * <p>A deletion must not hit the record of a member that was faster: the record that was read may
 * have ended with its session meanwhile, and another member's has the same version. So each
 * deletion, also that of a takeover, which replaces the record in one transaction, carries a
 * condition that no later record meets: that nothing was created beside it since ({@link
 * Creations}). It holds for every kind of record alike, whether the peer made it or this backend,
 * whatever became of the member record, and however late the request arrives.
 *
 * <p>The epoch is the transaction that created the record. Moving the record to another session of
 * this process keeps it. Used by one thread at a time, as the contract says of the lease, and by
 * the {@link LeaseKeeper}.
 */
final class LeaderRecord {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRecord.class);

    /** The record as this process created or recognised it. */
    private record Held(Stored record, long epoch) {}

    private final String name;
    private final String path;
    private final Paths paths;
    private final Calls calls;
    private final Sessions sessions;
    private final MemberRecord member;
    private final Folders folders;
    private final LeaseKeeper keeper;
    private volatile Optional<Held> held = Optional.empty();

    LeaderRecord(
            Paths paths,
            Calls calls,
            Sessions sessions,
            MemberRecord member,
            Folders folders,
            LeaseKeeper keeper) {
        this.name = member.name();
        this.path = paths.of(EntryKind.LEADER);
        this.paths = paths;
        this.calls = calls;
        this.sessions = sessions;
        this.member = member;
        this.folders = folders;
        this.keeper = keeper;
    }

    /** Whether the record is known to be bound to this session, or to none of this process. */
    boolean boundOnlyTo(long session) {
        return held.map(h -> h.record().owner() == session).orElse(true);
    }

    /** Takes the record if it is free or carries my name, and proves it. */
    Outcome<Lease> claim(String what, LeaderUpdate update, Deadline deadline) {
        Claim claim = new Claim();
        Outcome<Lease> outcome = calls.call(what, deadline, () -> claim.wrote, claim::round);
        if (outcome.isApplied()) {
            UpdateWait.await(
                    CompletableFuture.allOf(
                            write(claim.used, EntryKind.STATUS, update.status(), deadline),
                            write(claim.used, EntryKind.FAILSAFE, update.failsafe(), deadline)),
                    calls.commitTimeoutNanos(),
                    deadline);
        }
        return outcome;
    }

    /** One acquire or renew. */
    private final class Claim {
        private boolean wrote;

        /** The connection of the latest round. */
        private Live used;

        Outcome<Lease> round(Calls.Round round) {
            Live live = round.live();
            used = live;
            keeper.claimed(live, round.deadline());
            // The validity is counted from what a barrier proves: the later this one, the longer.
            round.passed(live.barrier());
            Optional<Held> known = held.filter(h -> h.record().owner() == live.session());
            while (true) {
                Optional<Stored> before = known.map(Held::record);
                // A comparison changes nothing; whatever else is sent may take effect later.
                wrote |= before.isEmpty();
                Pair pair =
                        before.isPresent()
                                ? pair(round, List.of(Op.check(path, before.get().version())))
                                : pair(round, List.of(creation()));
                Optional<Outcome<Lease>> outcome = judged(live, pair, before, Optional.empty());
                if (outcome.isPresent()) {
                    return outcome.get();
                }
                if (pair.seen().isEmpty() && pair.write().is(Code.NONODE) && before.isEmpty()) {
                    folders.make(round, path);
                }
                if (pair.seen().filter(s -> !isMine(live, s)).isPresent()) {
                    outcome = takeover(round);
                    if (outcome.isPresent()) {
                        return outcome.get();
                    }
                }
                known = pair.seen().flatMap(s -> recognised(live, s));
            }
        }

        private Optional<Outcome<Lease>> takeover(Calls.Round round) {
            Live live = round.live();
            CompletableFuture<Answer<Stat>> folder = live.stat(paths.base());
            CompletableFuture<Answer<Stored>> leader = live.get(path);
            CompletableFuture<Answer<Stored>> mine = live.get(member.path());
            Answer<Stat> before = round.answer(folder);
            Answer<Stored> old = round.answer(leader);
            Answer<Stored> companion = round.answer(mine);
            if (!old.ok() || namesAnother(old.value()) || isMine(live, old.value())) {
                return Optional.empty();
            }
            List<Op> ops = deletion(before, old.value());
            ops.add(creation());
            if (companion.ok() && companion.value().owner() == old.value().owner()) {
                ops.addAll(member.replacing(companion.value(), companion.value().text()));
            }
            wrote = true;
            return judged(live, pair(round, ops), Optional.empty(), Optional.of(old.value()));
        }

        private Op creation() {
            return Op.create(path, Stored.bytes(name), folders.acl(), CreateMode.EPHEMERAL);
        }

        private Optional<Held> recognised(Live live, Stored seen) {
            return Optional.of(seen)
                    .filter(s -> isMine(live, s))
                    .map(s -> asHeld(s, Optional.empty()));
        }

        /** Empty if the pair tells nothing for certain: something changed meanwhile. */
        private Optional<Outcome<Lease>> judged(
                Live live, Pair pair, Optional<Stored> before, Optional<Stored> replaced) {
            Optional<Stored> seen = pair.seen();
            if (seen.isPresent() && namesAnother(seen.get())) {
                held = Optional.empty();
                keeper.free();
                return Optional.of(
                        Outcome.refused(
                                Outcome.Refusal.HELD_BY_OTHER,
                                "the leader key is held by " + seen.get().text()));
            }
            Optional<Stored> mine = seen.filter(s -> isMine(live, s));
            Optional<Stored> put = pair.write().ok() ? replaced : Optional.empty();
            mine.ifPresent(s -> held = Optional.of(asHeld(s, put)));
            boolean proven =
                    mine.isPresent()
                            && pair.write().ok()
                            && before.map(b -> b.created() == mine.get().created()).orElse(true);
            if (!proven) {
                return Optional.empty();
            }
            sessions.leaveFormer();
            long sentAt = pair.write().sentAt();
            long until = pair.write().arrivedAt() + sessions.leaseNanos(live);
            keeper.proven(live, sentAt);
            return Optional.of(
                    Outcome.applied(
                            new Lease(
                                    name, held.orElseThrow().epoch(), until, mine.get().token())));
        }
    }

    private boolean isMine(Live live, Stored key) {
        return key.text().equals(name) && key.owner() == live.session();
    }

    /** An empty leader key is a free lease. */
    private boolean namesAnother(Stored key) {
        return !key.text().isEmpty() && !key.text().equals(name);
    }

    /**
     * @param replaced the record in whose place this one was put, if that is known
     */
    private Held asHeld(Stored record, Optional<Stored> replaced) {
        long epoch =
                held.filter(h -> sameZnode(h.record(), record) || replaced(h.record(), replaced))
                        .map(Held::epoch)
                        .orElse(record.created());
        return new Held(record, epoch);
    }

    private static boolean replaced(Stored before, Optional<Stored> replaced) {
        return replaced.filter(old -> sameZnode(old, before)).isPresent();
    }

    private static boolean sameZnode(Stored one, Stored other) {
        return one.created() == other.created();
    }

    /**
     * Of this record and of none that came later.
     *
     * @param before the folder, read before the record was
     */
    private List<Op> deletion(Answer<Stat> before, Stored record) {
        if (!before.ok()) {
            throw new Lost("the parent znode of the leader key was created concurrently");
        }
        Creations known = Creations.of(paths.base(), before.value());
        List<Op> ops = new ArrayList<>(known.unchanged(folders.acl()));
        ops.add(Op.delete(path, record.version()));
        return ops;
    }

    /** What a write and the read behind it came to. */
    private record Pair(Answer<?> write, Optional<Stored> seen) {}

    private Pair pair(Calls.Round round, List<Op> ops) {
        var write = round.live().multi(ops);
        var read = round.live().get(path);
        Answer<?> written = round.answer(write);
        Answer<Stored> seen = round.answer(read);
        return new Pair(written, seen.ok() ? Optional.of(seen.value()) : Optional.empty());
    }

    /**
     * Starts to write one key of a renewal's update, and logs a failure. The write may outlast the
     * renewal. It cannot overtake a later call, because a connection keeps its requests in order.
     */
    private CompletableFuture<?> write(
            Live live, EntryKind kind, Optional<Value> value, Deadline deadline) {
        Optional<String> text = storable(kind, value).map(Value::text);
        if (text.isEmpty() || deadline.passed()) {
            return CompletableFuture.completedFuture(null);
        }
        return live.get(paths.of(kind))
                .thenCompose(now -> replace(live, paths.of(kind), now, text.get(), deadline))
                .whenComplete(
                        (answer, failure) -> {
                            if (failure != null) {
                                logNotUpdated(kind, failure.getCause().getMessage());
                            } else if (!answer.ok()) {
                                logNotUpdated(kind, ErrorCodes.rejection(answer.code()));
                            }
                        });
    }

    private CompletableFuture<? extends Answer<?>> replace(
            Live live, String target, Answer<Stored> now, String text, Deadline deadline) {
        boolean needed = now.ok() ? !now.value().text().equals(text) : now.is(Code.NONODE);
        if (!needed) {
            return CompletableFuture.completedFuture(now);
        }
        if (deadline.passed()) {
            throw new Lost("request timed out");
        }
        return now.ok()
                ? live.set(target, text, now.value().version())
                : live.create(target, text, folders.acl(), CreateMode.PERSISTENT);
    }

    private static void logNotUpdated(EntryKind kind, String reason) {
        LOG.warn(
                "the leader lease was renewed, but the /{} key was not updated: {}",
                kind.key(),
                reason);
    }

    private static Optional<Value> storable(EntryKind kind, Optional<Value> value) {
        if (value.isPresent() && !Entries.fits(value.get().text())) {
            LOG.warn(
                    "cannot write the /{} key: the value exceeds ZooKeeper's limit of 1 MB",
                    kind.key());
            return Optional.empty();
        }
        return value;
    }

    /**
     * Ends a lease that nobody renewed in its time, although the session lives: the library keeps
     * it alive whatever this process does.
     */
    void lapse(Deadline deadline) {
        boolean[] wrote = {false};
        boolean ended =
                calls.call(
                        "remove the expired leader key",
                        deadline,
                        () -> wrote[0],
                        round -> lapsed(round, wrote));
        held = Optional.empty();
        if (ended) {
            LOG.warn("removed the leader key because the leader lease was not renewed in time");
        }
    }

    private boolean lapsed(Calls.Round round, boolean[] wrote) {
        while (true) {
            CompletableFuture<Answer<Stat>> folder = round.live().stat(paths.base());
            CompletableFuture<Answer<Stored>> leader = round.live().get(path);
            Answer<Stat> before = round.answer(folder);
            Answer<Stored> seen = round.answer(leader);
            if (!seen.ok()
                    || !seen.value().text().equals(name)
                    || !sessions.mine(seen.value().owner())) {
                return wrote[0];
            }
            wrote[0] = true;
            if (round.answer(round.live().multi(deletion(before, seen.value()))).ok()) {
                return true;
            }
        }
    }

    /** Deletes the record if it is mine, and writes the last status in the same step. */
    Outcome<Outcome.Done> release(Optional<Value> lastStatus, Deadline deadline) {
        boolean[] wrote = {false};
        Optional<Value> fitting = storable(EntryKind.STATUS, lastStatus);
        return calls.call(
                "release the leader lease",
                deadline,
                () -> wrote[0],
                round -> released(round, fitting, wrote));
    }

    private Outcome<Outcome.Done> released(
            Calls.Round round, Optional<Value> status, boolean[] wrote) {
        Optional<Value> last = status;
        // A round that wrote is followed by another only if a reply was lost.
        boolean doubtful = wrote[0];
        while (true) {
            Live live = round.live();
            CompletableFuture<?> barrier = live.barrier();
            CompletableFuture<Answer<Stat>> folder = live.stat(paths.base());
            CompletableFuture<Answer<Stored>> leader = live.get(path);
            CompletableFuture<Answer<Stored>> former = live.get(paths.of(EntryKind.STATUS));
            round.passed(barrier);
            Answer<Stat> before = round.answer(folder);
            Answer<Stored> seen = round.answer(leader);
            if (!seen.ok()) {
                return free();
            }
            if (!seen.value().text().equals(name)) {
                free();
                String names = "the leader key is held by " + seen.value().text();
                if (doubtful) {
                    throw new DcsException.OutcomeUnknown("the reply was lost, and " + names);
                }
                return Outcome.refused(Outcome.Refusal.NOT_MINE, names);
            }
            List<Op> ops = deletion(before, seen.value());
            try {
                last.ifPresent(value -> ops.add(statusOp(round.answer(former), value.text())));
                wrote[0] = true;
                if (round.answer(live.multi(ops)).ok()) {
                    return free();
                }
            } catch (DcsException.NotApplied e) {
                if (last.isEmpty()) {
                    throw e;
                }
                // The status is worth less than a free lease.
                LOG.warn("{}; retrying without /status", e.getMessage());
                last = Optional.empty();
            }
        }
    }

    private Outcome<Outcome.Done> free() {
        held = Optional.empty();
        keeper.free();
        return Outcome.done();
    }

    private Op statusOp(Answer<Stored> now, String text) {
        String target = paths.of(EntryKind.STATUS);
        return now.ok()
                ? Op.setData(target, Stored.bytes(text), -1)
                : Op.create(target, Stored.bytes(text), folders.acl(), CreateMode.PERSISTENT);
    }
}
