package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetainedSlotsTest {
    private static final Settings SETTINGS =
            DynamicConfig.settings(
                            Json.object(
                                    "{\"ttl\":60,\"member_slots_ttl\":\"1min\",\"slots\":{\"own\":null}}"))
                    .settings();

    private final RetainedSlots retained = new RetainedSlots();

    private List<String> see(int second, List<String> published, String... members) {
        return see(SETTINGS, second, published, members);
    }

    private List<String> see(
            Settings settings, int second, List<String> published, String... members) {
        TreeMap<String, Member> all = new TreeMap<>();
        Arrays.stream(members).forEach(name -> all.put(name, Member.named(name)));
        ClusterView empty = ClusterCodec.view(Snapshot.empty(0));
        ClusterView view =
                new ClusterView(
                        empty.initialize(),
                        empty.config(),
                        empty.configVersion(),
                        empty.leader(),
                        all,
                        empty.failover(),
                        empty.failoverVersion(),
                        empty.sync(),
                        empty.syncVersion(),
                        empty.history(),
                        new ClusterStatus(Lsn.ZERO, Map.of(), published),
                        empty.failsafe(),
                        empty.snapshot());
        retained.see(view, settings, Duration.ofSeconds(second).toNanos());
        assertThat(retained.shownTo("a", view).status().retainSlots()).isEqualTo(retained.names());
        return retained.names();
    }

    @Test
    void aSlotOutlivesItsMemberForATime() {
        assertThat(see(0, List.of(), "a", "b-1", "own")).containsExactly("a", "b_1");
        assertThat(see(50, List.of("a", "b_1"), "a")).containsExactly("a", "b_1");
        assertThat(see(61, List.of("a", "b_1"), "a")).containsExactly("a");
        // The store shows it until the leader has written again: that is no new sign of life.
        assertThat(see(62, List.of("a", "b_1"), "a")).containsExactly("a");
        assertThat(see(63, List.of("a"), "a")).containsExactly("a");
        assertThat(see(64, List.of("a"), "a", "b-1")).containsExactly("a", "b_1");
    }

    /** Nobody could be seen while the store was gone, and all records have run out. */
    @Test
    void anOutageOfTheStoreDoesNotCount() {
        see(0, List.of(), "a", "b");
        assertThat(see(600, List.of("a", "b"), "a")).containsExactly("a", "b");
        assertThat(see(659, List.of("a", "b"), "a")).containsExactly("a", "b");
        assertThat(see(660, List.of("a", "b"), "a")).containsExactly("a");
    }

    @Test
    void aStoreThatComesBackEmptyCostsNoSlotUntilAnotherLeaderSaysSo() {
        see(0, List.of(), "a", "b");
        ClusterView empty = ClusterCodec.view(Snapshot.empty(0));
        ClusterView led = empty.with(Optional.of("a"), empty.members());

        assertThat(retained.shownTo("c", empty).status().retainSlots()).containsExactly("a", "b");
        assertThat(retained.shownTo("a", led).status().retainSlots()).containsExactly("a", "b");
        assertThat(retained.shownTo("c", led).status().retainSlots()).isEmpty();
    }

    @Test
    void whatAnEarlierLeaderKeptIsKept() {
        assertThat(see(0, List.of("gone"), "a")).containsExactly("a", "gone");
        assertThat(see(59, List.of("gone"), "a")).containsExactly("a", "gone");
        assertThat(see(60, List.of("gone"), "a")).containsExactly("a");
    }

    @Test
    void withoutATimeNothingIsKept() {
        Settings off = DynamicConfig.settings(Json.object("{\"member_slots_ttl\":0}")).settings();
        assertThat(see(off, 0, List.of("gone"), "a", "b")).isEmpty();
    }
}
