package io.matriarch.dcs.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.PutOption;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.MemberEntry;
import java.util.Optional;

/**
 * The own member record: written blindly, because nobody else writes it, and bound to the session.
 */
final class MemberRecord {
    private final String name;
    private final ByteSequence key;
    private final Calls calls;
    private final Session session;
    private final Memory memory;

    MemberRecord(String name, Keys keys, Calls calls, Session session, Memory memory) {
        this.name = name;
        this.key = keys.member(name);
        this.calls = calls;
        this.session = session;
        this.memory = memory;
    }

    /**
     * Writes the record unless the store holds it, bound to a lease that is alive.
     *
     * @param renewed the lease, if this call need not renew it
     */
    void touch(MemberEntry me, Optional<Long> renewed, Deadline deadline) {
        if (!me.name().equals(name)) {
            throw new IllegalArgumentException("not the member " + name + ": " + me.name());
        }
        String text = me.value().text();
        // A write shows by itself whether the lease still exists.
        long lease =
                renewed.or(() -> session.justRenewed().filter(id -> !isStored(text, id)))
                        .orElseGet(() -> session.refresh(deadline).id());
        while (!isStored(text, lease)) {
            try {
                put(text, lease, deadline);
                return;
            } catch (StoreRejected e) {
                if (e.fault() != Fault.LEASE_GONE) {
                    throw e;
                }
                lease = session.refresh(deadline).id();
            }
        }
    }

    private boolean isStored(String text, long lease) {
        return memory.last(key)
                .filter(s -> s.text().equals(text) && s.lease() == lease)
                .isPresent();
    }

    private void put(String text, long lease, Deadline deadline) {
        PutOption option = PutOption.builder().withLeaseId(lease).build();
        long revision =
                calls.call(
                                "write the member key",
                                Calls.Repeat.HARMLESS,
                                deadline,
                                client ->
                                        client.getKVClient()
                                                .put(key, Connections.bytes(text), option))
                        .getHeader()
                        .getRevision();
        wrote(text, lease, revision);
    }

    /** The text of the record, if it is bound to another lease than this and has to be moved. */
    Optional<String> boundElsewhere(long lease) {
        return memory.last(key).filter(s -> s.lease() != lease).map(Stored::text);
    }

    String name() {
        return name;
    }

    ByteSequence key() {
        return key;
    }

    void wrote(String text, long lease, long revision) {
        memory.saw(key, Optional.of(new Stored(text, revision, lease)), revision);
    }
}
