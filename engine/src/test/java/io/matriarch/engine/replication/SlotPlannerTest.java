package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SlotSettings.Decoding;
import io.matriarch.engine.replication.SlotAction.Notice;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The permanent logical slots of the leader a and of the standby b. */
class SlotPlannerTest {
    private static final Decoding SHOP = new Decoding("shop", "pgoutput");
    private static final Map<String, String> DEFINITION =
            Map.of("database", "shop", "plugin", "pgoutput");
    private static final SlotAction.CheckReplacement CHECK =
            new SlotAction.CheckReplacement("orders", SHOP);
    private static final SlotAction CREATE = new SlotAction.CreateLogical("orders", SHOP);
    private static final Lsn CONFIRMED = new Lsn(100);

    private final Map<String, Object> document =
            new HashMap<>(Map.of("member_slots_ttl", 0, "slots", Map.of("orders", DEFINITION)));
    private final Map<String, ReplicationSlot> slots = new TreeMap<>();
    private final Map<String, Lsn> published = new TreeMap<>();
    private Set<SlotAction.CheckReplacement> replaceable = Set.of();
    private SlotPlan.Memory memory = SlotPlan.Memory.INITIAL;
    private Set<String> busy = Set.of();
    private long now;

    @Test
    void aSlotIsReplacedOnlyAfterItsCheckAndWithAWarning() {
        have("renamed", false);
        assertThat(onPrimary(1)).containsExactly(CHECK);
        replaceable = Set.of(CHECK);
        assertThat(onPrimary(1))
                .containsExactly(report(Notice.REPLACED, CONFIRMED), new SlotAction.Drop("orders"));
        have("renamed", true);
        assertThat(onPrimary(1)).containsExactly(report(Notice.ACTIVE, CONFIRMED));
    }

    @Test
    void aCopyInARenamedDatabaseKeepsAdvancing() {
        have("renamed", false);
        published.put("orders", new Lsn(200));
        assertThat(onStandby().actions())
                .containsExactly(CHECK, new SlotAction.Advance("orders", new Lsn(200)));
    }

    @Test
    void aMissingSlotIsReportedOnceForEachPromotion() {
        assertThat(onPrimary(1)).containsExactly(CREATE);
        assertThat(onPrimary(2)).containsExactly(report(Notice.NOT_INHERITED, Lsn.ZERO), CREATE);
        assertThat(onPrimary(2)).containsExactly(CREATE);
    }

    @Test
    void aSlotFromBeforeAnAbandonedTimelineIsReportedOnce() {
        have("shop", false);
        assertThat(onPrimary(branch(2, 1, 100))).isEmpty();
        assertThat(onPrimary(branch(4, 2, 100)))
                .containsExactly(report(Notice.ABANDONED_TIMELINE, CONFIRMED));
        assertThat(onPrimary(branch(4, 2, 100))).isEmpty();

        memory = SlotPlan.Memory.INITIAL;
        assertThat(onPrimary(branch(4, 2, 99)))
                .as("a restarted daemon finds that the consumer has read this timeline")
                .isEmpty();
    }

    @Test
    void aSlotIsDroppedWithItsEntryButNotIfItWasCreatedByHand() {
        have("shop", false);
        assertThat(onPrimary(1)).isEmpty();
        document.remove("slots");
        slots.put("manual", slots.get("orders"));
        assertThat(onPrimary(1)).containsExactly(new SlotAction.Drop("orders"));
    }

    @Test
    void aSlotThatAppearsAfterItsEntryWasRemovedIsDropped() {
        assertThat(onPrimary(1)).containsExactly(CREATE);
        document.remove("slots");
        busy = Set.of("orders");
        assertThat(onPrimary(1)).isEmpty();
        have("shop", false);
        assertThat(onPrimary(1)).containsExactly(new SlotAction.Drop("orders"));
    }

    @Test
    void aPrimaryKeepsItsSlotsUntilItsClusterIsDemoted() {
        have("shop", false);
        onPrimary(1);
        document.put("standby_cluster", Map.of("host", "other"));
        assertThat(onPrimary(1)).isEmpty();
        assertThat(plan("a", Role.STANDBY_LEADER, Optional.empty()).actions())
                .containsExactly(new SlotAction.Drop("orders"));
    }

    @Test
    void aRestartWaitsForAllNewSlotsButNotForEver() {
        document.put("slots", Map.of("orders", DEFINITION, "late", DEFINITION));
        published.put("orders", CONFIRMED);
        assertThat(onStandby().copies().justifyRestart(Set.of("orders", "late"))).isTrue();
        now = Duration.ofSeconds(39).toNanos();
        assertThat(onStandby().copies().justifyRestart(Set.of("orders"))).isFalse();
        now = Duration.ofSeconds(40).toNanos();
        assertThat(onStandby().copies().justifyRestart(Set.of("orders"))).isTrue();
    }

    private void have(String database, boolean active) {
        slots.put(
                "orders",
                new ReplicationSlot(
                        Optional.of(new Decoding(database, "pgoutput")),
                        active,
                        CONFIRMED,
                        CONFIRMED,
                        false,
                        OptionalLong.empty(),
                        false,
                        false,
                        false));
    }

    private static SlotAction report(Notice notice, Lsn position) {
        return new SlotAction.Report("orders", notice, position);
    }

    private List<SlotAction> onPrimary(int timeline) {
        return onPrimary(new Branch(timeline, List.of()));
    }

    private List<SlotAction> onPrimary(Branch branch) {
        return plan("a", Role.PRIMARY, Optional.of(branch)).actions();
    }

    private static Branch branch(int timeline, int parent, int switchpoint) {
        return new Branch(timeline, List.of(new Branch.Switchpoint(parent, new Lsn(switchpoint))));
    }

    private SlotPlan onStandby() {
        return plan("b", Role.REPLICA, Optional.empty());
    }

    private SlotPlan plan(String me, Role role, Optional<Branch> branch) {
        ClusterView view =
                ClusterCodec.view(Snapshot.empty(0))
                        .with(Optional.of("a"), new TreeMap<>())
                        .withStatus(new ClusterStatus(Lsn.ZERO, published, List.of()));
        SlotPlan plan =
                SlotPlanner.plan(
                        memory,
                        new SlotFacts(
                                now,
                                me,
                                role,
                                branch,
                                true,
                                DynamicConfig.settings(document).settings(),
                                view,
                                busy,
                                slots,
                                List.of(),
                                Set.of(),
                                replaceable));
        memory = plan.memory();
        return plan;
    }
}
