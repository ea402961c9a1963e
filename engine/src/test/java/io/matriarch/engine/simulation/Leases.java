package io.matriarch.engine.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The truth about leases, on true time: until when each member may rely on what it was told, and
 * until when the store promised.
 */
final class Leases implements Observer {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Map<String, Long> told = new HashMap<>();
    private final Map<String, Long> promised = new HashMap<>();

    /** Member and leader, and until when the one lets the other go on. */
    private final Map<List<String>, Long> agreed = new HashMap<>();

    /** Until when each leader was last backed by all whom the failsafe key named. */
    private final Map<String, Long> backed = new HashMap<>();

    /** Until when each member may believe in a promise that was not kept. */
    private final Map<String, Long> deceived = new HashMap<>();

    /**
     * Whom the failsafe key named before a backup replaced it, or a write of the peer that got no
     * answer; for those that have had no proof since.
     */
    private final Map<String, Set<String>> formerKey = new HashMap<>();

    private final Supplier<Set<String>> key;
    private Set<String> keyAtLastProof = Set.of();

    /**
     * @param key whom the failsafe key names
     */
    Leases(Supplier<Set<String>> key) {
        this.key = key;
    }

    /**
     * Those whom the key named go on asking each other, and cannot know that this is not enough.
     */
    void replaced(Set<String> named) {
        named.forEach(name -> formerKey.putIfAbsent(name, named));
    }

    /** The store has ended the lease of this member before its time. */
    void breach(String holder) {
        deceived.merge(holder, promised.getOrDefault(holder, NEVER), Math::max);
        promised.remove(holder);
    }

    long deceivedUntil(Node node) {
        return Math.max(deceived.getOrDefault(node.name(), NEVER), byFormerKey(node));
    }

    long byFormerKey(Node node) {
        return agreedUntil(node, formerKey.getOrDefault(node.name(), Set.of()));
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0 && node.isPeer()) {
            breaksItsWord(node);
            if (!keyAtLastProof.containsAll(key.get())) {
                formerKey.putIfAbsent(node.name(), keyAtLastProof);
            }
        }
        if (operation.proves() > 0) {
            keyAtLastProof = key.get();
            promised.merge(node.name(), operation.sentAt() + operation.proves(), Math::max);
        }
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            promised.remove(node.name());
        }
    }

    /** The peer forgets it with its daemon, and gives it also while it races. */
    private void breaksItsWord(Node peer) {
        agreed.forEach(
                (pair, until) -> {
                    if (pair.get(0).equals(peer.name())) {
                        deceived.merge(pair.get(1), until, Math::max);
                    }
                });
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0) {
            told.merge(node.name(), operation.sentAt() + operation.proves(), Math::max);
            node.server().bootstrapped();
            formerKey.remove(node.name());
        }
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            told.remove(node.name());
        }
    }

    @Override
    public void agrees(Node node, String leader, long until) {
        agreed.merge(List.of(node.name(), leader), until, Math::max);
    }

    /**
     * Until when this member may go on without the store: nobody else takes the lease whom the
     * failsafe key names. One that it names anew was not asked yet, but the write that names it
     * renews the lease as well.
     */
    long backedUntil(Node leader, Set<String> named) {
        if (!named.contains(leader.name())) {
            return byFormerKey(leader);
        }
        long byAll = agreedUntil(leader, named);
        long before = backed.getOrDefault(leader.name(), NEVER);
        long until = Math.max(byAll, Math.min(before, promisedUntil(leader)));
        backed.put(leader.name(), until);
        return Math.max(until, byFormerKey(leader));
    }

    /** Until when all of these let it go on, if it is one of them. */
    long agreedUntil(Node leader, Set<String> named) {
        if (!named.contains(leader.name())) {
            return NEVER;
        }
        return named.stream()
                .filter(name -> !name.equals(leader.name()))
                .mapToLong(name -> agreed.getOrDefault(List.of(name, leader.name()), NEVER))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The member's own, conservative deadline. */
    long toldUntil(Node node) {
        return told.getOrDefault(node.name(), NEVER);
    }

    /** Until then the store has promised the lease to this member, whether it knows or not. */
    private long promisedUntil(Node node) {
        return promised.getOrDefault(node.name(), NEVER);
    }
}
