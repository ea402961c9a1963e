package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.replication.WantedSlots.Wanted;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The slot of c, whose {@code replicatefrom} tag names b, on b and on the leader a. */
class WantedSlotsTest {
    @ParameterizedTest(name = "b is {0}, {1}, from {2}; c is {3}; member_slots_ttl {4}")
    @CsvSource(
            textBlock =
                    """
                    running,      streaming,           a, streaming, 1800, advanced, held
                    running,      streaming,           a, streaming,    0, none,     held
                    start failed, waiting,             a, waiting,   1800, held,     held
                    running,      waiting,             a, waiting,      0, held,     held
                    running,      in archive recovery, a, streaming, 1800, held,     advanced
                    running,      in archive recovery, a, streaming,    0, held,     advanced
                    running,      streaming,           c, streaming,    0, held,     advanced
                    """)
    void theSlotHoldsWalWhereTheReplicaMayStream(
            String state,
            String replication,
            String tagOfB,
            String replicationOfC,
            int ttl,
            String onLeader,
            String onUpstream) {
        TreeMap<String, Entry> members = new TreeMap<>();
        members.put("a", member("running", "", "", 2000));
        members.put("b", member(state, replication, tagOfB, 1000));
        members.put("c", member("running", replicationOfC, "b", 2000));
        ClusterView view =
                ClusterCodec.view(
                        new Snapshot(
                                Map.of(EntryKind.LEADER, entry(EntryKind.LEADER, "a")),
                                members,
                                0));

        assertThat(slotOfC("a", Role.PRIMARY, ttl, view)).isEqualTo(onLeader);
        assertThat(slotOfC("a", Role.STANDBY_LEADER, ttl, view)).isEqualTo(onLeader);
        assertThat(slotOfC("b", Role.REPLICA, ttl, view)).isEqualTo(onUpstream);
    }

    private static String slotOfC(String host, Role role, int ttl, ClusterView view) {
        Map<String, Object> document = Map.of("member_slots_ttl", ttl);
        Wanted slot =
                WantedSlots.of(host, role, DynamicConfig.settings(document).settings(), view)
                        .get("c");
        if (slot == null) {
            return "none";
        }
        return slot.inUse() ? "held" : "advanced";
    }

    private static Entry member(String state, String replication, String from, long position) {
        return entry(
                EntryKind.MEMBER,
                """
                {"conn_url": "postgres://host:5432/postgres", "state": "%s", "xlog_location": %d,
                 "replication_state": "%s", "tags": {"replicatefrom": "%s"}}
                """
                        .formatted(state, position, replication, from));
    }

    private static Entry entry(EntryKind kind, String text) {
        return new Entry(kind, text, new Version("1"), Optional.empty());
    }
}
