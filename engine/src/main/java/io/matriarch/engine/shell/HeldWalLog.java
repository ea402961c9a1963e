package io.matriarch.engine.shell;

import io.matriarch.engine.model.HeldWal;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names a slot that holds back much WAL, again each time that this has doubled, and its end. */
final class HeldWalLog {
    private static final Logger LOG = LoggerFactory.getLogger(HeldWalLog.class);

    private final Map<String, Long> told = new TreeMap<>();

    void tell(HeldWal held) {
        held.slots()
                .forEach(
                        (slot, bytes) -> {
                            if (bytes / 2 >= told.getOrDefault(slot, 0L)) {
                                told.put(slot, bytes);
                                LOG.warn(
                                        "{} on this member; reconnect its consumer, or drop the slot if"
                                                + " it is not needed",
                                        HeldWal.sentence(slot, bytes));
                            }
                        });
        told.keySet()
                .removeIf(
                        slot -> {
                            boolean over = !held.slots().containsKey(slot);
                            if (over) {
                                LOG.info(
                                        "Replication slot {} no longer retains more WAL than maximum_lag_on_slot",
                                        slot);
                            }
                            return over;
                        });
    }
}
