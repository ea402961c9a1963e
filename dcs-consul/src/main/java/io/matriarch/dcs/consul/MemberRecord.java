package io.matriarch.dcs.consul;

import io.matriarch.backend.Doubt;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * The own member record, bound to the session. Nobody else writes it; it is written under the index
 * that was seen all the same, so that a write that the store applies late does nothing to a newer
 * one.
 */
final class MemberRecord {
    private final String name;
    private final String key;
    private final KeyValues store;
    private final Session session;
    private final Memory memory;

    MemberRecord(String name, Keys keys, KeyValues store, Session session, Memory memory) {
        this.name = name;
        this.key = keys.member(name);
        this.store = store;
        this.session = session;
        this.memory = memory;
    }

    /**
     * Keeps the session alive, and writes the record unless the store holds it, bound to it.
     *
     * @param renewed the session, if this call need not renew it
     */
    void touch(MemberEntry me, Optional<String> renewed, Deadline deadline) {
        if (!me.name().equals(name)) {
            throw new IllegalArgumentException("not the member " + name + ": " + me.name());
        }
        Doubt doubt = new Doubt();
        doubt.over(() -> bind(me.value().text(), renewed, doubt, deadline));
    }

    private Outcome<Outcome.Done> bind(
            String text, Optional<String> renewed, Doubt doubt, Deadline deadline) {
        String id = renewed.orElseGet(() -> session.alive(deadline));
        Optional<Stored> seen = memory.last(key);
        while (true) {
            Optional<Txn.Refused> refused = put(text, id, seen, deadline);
            if (refused.isEmpty()) {
                return Outcome.done();
            }
            doubt.raiseIf(refused.get().doubtful());
            if (refused.get().sessionGone()) {
                session.forget(id);
                id = session.alive(deadline);
            } else {
                store.pause(deadline);
                seen = store.get(key, "read the member key", deadline);
                memory.saw(key, seen);
            }
        }
    }

    /** Empty if the record stands as it should. */
    private Optional<Txn.Refused> put(
            String text, String id, Optional<Stored> seen, Deadline deadline) {
        if (seen.filter(s -> s.text().equals(text) && s.heldBy(id)).isPresent()) {
            return Optional.empty();
        }
        Txn txn = new Txn(Txn.bind(key, text, id, seen));
        Txn.End end = store.txn("write the member key", Calls.Repeat.HARMLESS, txn, deadline);
        if (end instanceof Txn.Refused refused) {
            return Optional.of(refused);
        }
        memory.saw(key, new Stored(text, ((Txn.Done) end).index(), Optional.of(id)));
        return Optional.empty();
    }

    /** What binds the record to this session, if another one holds it as far as is known. */
    List<Txn.Op> move(String id) {
        return memory.last(key)
                .filter(s -> !s.heldBy(id))
                .map(s -> Txn.bind(key, s.text(), id, Optional.of(s)))
                .orElse(List.of());
    }

    /** The operations of {@link #move} took effect. */
    void moved(String id, long index) {
        memory.last(key)
                .ifPresent(s -> memory.saw(key, new Stored(s.text(), index, Optional.of(id))));
    }

    String name() {
        return name;
    }

    String key() {
        return key;
    }
}
