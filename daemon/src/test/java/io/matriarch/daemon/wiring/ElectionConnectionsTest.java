package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionConnectionsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T12:00:00Z");

    private final List<String> connected = new ArrayList<>();
    private final ElectionConnections connections =
            new ElectionConnections(member -> connected.add(member.name()));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a  | {"leader":"a","member":"b"} | a c
                    a  | {"leader":"a"}              | a c
                    a  | {"member":"b"}              | a c
                    a  | {"leader":"a","member":"c"} | ''
                    a  | {}                          | ''
                    b  | {"leader":"b"}              | ''
                    '' | {"leader":"a","member":"b"} | ''
                    """)
    void onlyAPossibleSuccessorConnects(String leader, String request, String expected) {
        connections.observe(view(leader, request, "1"), "b", NOW);

        assertThat(String.join(" ", connected)).isEqualTo(expected);
    }

    @Test
    void itConnectsOnceForEachRequest() {
        connections.observe(view("a", "{\"leader\":\"a\"}", "1"), "b", NOW);
        connections.observe(Optional.empty(), "b", NOW);
        connections.observe(view("a", "{\"leader\":\"a\"}", "1"), "b", NOW);
        assertThat(connected).containsExactly("a", "c");

        connections.observe(view("a", "{\"leader\":\"a\"}", "2"), "b", NOW);
        assertThat(connected).containsExactly("a", "c", "a", "c");
    }

    @Test
    void itConnectsShortlyBeforeAScheduledSwitchover() {
        String request = "{\"leader\":\"a\",\"scheduled_at\":\"2030-01-01T12:01:00+00:00\"}";

        connections.observe(view("a", request, "1"), "b", NOW);
        assertThat(connected).isEmpty();

        connections.observe(view("a", request, "1"), "b", NOW.plusSeconds(45));
        assertThat(connected).containsExactly("a", "c");
    }

    private static Optional<ClusterView> view(String leader, String request, String version) {
        Map<EntryKind, Entry> entries = new EnumMap<>(EntryKind.class);
        entries.put(EntryKind.FAILOVER, entry(EntryKind.FAILOVER, request, version));
        if (!leader.isEmpty()) {
            entries.put(EntryKind.LEADER, entry(EntryKind.LEADER, leader, "1"));
        }
        TreeMap<String, Entry> members = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            members.put(name, entry(EntryKind.MEMBER, "{\"state\":\"running\"}", "1"));
        }
        return Optional.of(ClusterCodec.view(new Snapshot(entries, members, 0)));
    }

    private static Entry entry(EntryKind kind, String text, String version) {
        return new Entry(kind, text, new Version(version), Optional.empty());
    }
}
