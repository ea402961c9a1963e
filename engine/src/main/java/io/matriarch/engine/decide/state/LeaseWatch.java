package io.matriarch.engine.decide.state;

import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LeaseExpiry;
import io.matriarch.engine.model.Term;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Follows the lease of another member, to notice when it ends before its time. All times are
 * monotonic nanoseconds.
 *
 * @param read the last read of the DCS
 * @param holder the last leader key of another member, unless that member released it
 * @param renewedAfter a time before the last renewal that was seen
 * @param dcsBehind the last read showed a DCS that has lost its newest state
 * @param freeSince since when the reads have shown that no other member has held the lease
 * @param endedEarly members whose lease ended early, each with the time when that was noticed
 */
public record LeaseWatch(
        Optional<Snapshot> read,
        Optional<Entry> holder,
        OptionalLong renewedAfter,
        boolean dcsBehind,
        OptionalLong freeSince,
        Map<String, Long> endedEarly) {

    /** Nothing has been seen. A lease that is found free may have ended a moment ago. */
    public static final LeaseWatch START = freeSince(OptionalLong.empty());

    public LeaseWatch {
        endedEarly = Map.copyOf(endedEarly);
    }

    /** There is no evidence of an early end, and the lease has been free since that time. */
    public static LeaseWatch freeSince(OptionalLong time) {
        return new LeaseWatch(
                Optional.empty(), Optional.empty(), OptionalLong.empty(), false, time, Map.of());
    }

    /**
     * Takes note of the situation's view of the DCS. The second argument is the last cycle's term.
     */
    public LeaseWatch update(Situation s, Optional<Term> termBefore) {
        if (s.view().isEmpty()) {
            return new LeaseWatch(
                    read, holder, renewedAfter, dcsBehind, OptionalLong.empty(), endedEarly);
        }
        Snapshot snapshot = s.cluster().snapshot();
        Optional<Entry> key = keyOfOther(s, snapshot).filter(any -> !s.unlocked());
        boolean behind = s.recorded().isDcsBehind();

        Map<String, Long> early = new HashMap<>(endedEarly);
        early.values().removeIf(since -> !isWithinLease(s, since));
        read.flatMap(before -> keyOfOther(s, before))
                .map(Entry::text)
                .filter(name -> !snapshot.leader().equals(Optional.of(name)))
                .filter(name -> wasRenewedRecently(s) && !s.hasReleased(name))
                .ifPresent(name -> early.put(name, s.now()));
        if (behind && !dcsBehind) {
            s.term().ifPresent(term -> early.put(term.leader(), s.now()));
        }

        boolean statusWritten = hasChanged(EntryKind.STATUS, snapshot);
        boolean renewed =
                key.isPresent() && (statusWritten || hasChanged(EntryKind.LEADER, snapshot));
        // Another member can have taken and lost the lease between two reads.
        Optional<Term> ofOther = s.term().filter(term -> !s.isThisMember(term.leader()));
        boolean newTerm = ofOther.flatMap(term -> termBefore.filter(term::isSameTerm)).isEmpty();
        boolean ledMeanwhile = ofOther.isPresent() && (statusWritten || newTerm);
        long free = ledMeanwhile ? s.now() : freeSince.orElse(s.now());
        return new LeaseWatch(
                Optional.of(snapshot),
                key.or(() -> holder.filter(last -> !s.hasReleased(last.text()))),
                renewed ? OptionalLong.of(read.get().sentAt()) : renewedAfter,
                behind,
                key.isPresent() ? OptionalLong.empty() : OptionalLong.of(free),
                early);
    }

    /**
     * When the short lease of another member expires. A renewal shows only if it changes a key,
     * which it does while clients write. Only a cluster without writes thus misses an expiry.
     */
    public Optional<LeaseExpiry> expiry(Situation s) {
        if (!s.settings().hasShortLease() || renewedAfter.isEmpty()) {
            return Optional.empty();
        }
        long lease = s.leaderLease().toNanos();
        long earliest = renewedAfter.getAsLong() + lease;
        // If the leader's host has led the DCS too, the reads fail for a moment.
        return s.view()
                .or(s::lastView)
                .flatMap(ClusterView::leaderMember)
                .filter(leader -> !s.isThisMember(leader.name()) && leader.apiUrl().isPresent())
                .map(leader -> new LeaseExpiry(leader, earliest, earliest + lease));
    }

    /** A lease that ended when it was first seen free could still be valid on its holder. */
    public boolean isFreeForLessThanALease(Situation s) {
        return isWithinLease(s, freeSince.orElse(s.now()));
    }

    /** Whether the early end of this member's lease was noticed after that time. */
    public boolean endedEarlyAfter(String member, long time) {
        return endedEarly.containsKey(member) && endedEarly.get(member) - time > 0;
    }

    private static boolean isWithinLease(Situation s, long since) {
        return s.now() - since < s.leaderLease().toNanos();
    }

    /**
     * In the last part of a lease the primary is already shutting down. Leaving that part out keeps
     * a slow write of {@code /status} from making a normal expiry look early.
     */
    private boolean wasRenewedRecently(Situation s) {
        Duration writable = s.leaderLease().minus(LeaseStatus.none(s.leaderLease()).stopBudget());
        return renewedAfter.isPresent() && s.now() - renewedAfter.getAsLong() < writable.toNanos();
    }

    private static Optional<Entry> keyOfOther(Situation s, Snapshot snapshot) {
        return snapshot.entry(EntryKind.LEADER)
                .filter(key -> !key.text().isEmpty() && !key.text().equals(s.me().name()));
    }

    /** Only a holder of the lease writes the leader key and {@code /status}. */
    private boolean hasChanged(EntryKind key, Snapshot snapshot) {
        return read.filter(before -> !before.entry(key).equals(snapshot.entry(key))).isPresent();
    }
}
