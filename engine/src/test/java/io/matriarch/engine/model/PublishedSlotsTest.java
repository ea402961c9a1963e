package io.matriarch.engine.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a primary publishes about its logical slots. */
class PublishedSlotsTest {
    private static final Set<String> CDC = Set.of("cdc");
    private static final Decoding SHOP = new Decoding("shop", "pgoutput");
    private static final SlotStatus WITH_CDC =
            new SlotStatus(CDC, CDC, List.of(), Map.of("cdc", SHOP), false);
    private static final LogicalSlots PUBLISHED =
            new LogicalSlots(1, CDC, CDC, Set.of(), Map.of("cdc", SHOP), Set.of());
    private static final Settings MANAGED =
            DynamicConfig.settings(Map.of("manage_synchronized_standby_slots", true)).settings();

    @Test
    void failoverSlotsAreLeftToPostgresOnlyIfItSynchronizesThem() {
        assertThat(LogicalSlots.NONE.next(1, WITH_CDC, MANAGED)).isEqualTo(PUBLISHED);
        assertThat(PUBLISHED.next(2, WITH_CDC, Settings.defaults()).failover()).isEmpty();
    }

    @Test
    void aPermanentSlotIsRequiredWhileTheLeaderCanUseIt() {
        Settings settings =
                DynamicConfig.settings(
                                Map.of(
                                        "slots",
                                        Map.of(
                                                "cdc",
                                                Map.of("database", "shop", "plugin", "pgoutput"))))
                        .settings();
        SlotStatus local = new SlotStatus(CDC, Set.of(), List.of(), Map.of("cdc", SHOP), false);
        LogicalSlots published = LogicalSlots.NONE.next(1, local, settings);
        assertThat(published.required()).isEqualTo(CDC);
        assertThat(published.consumers()).isEmpty();
        assertThat(published.next(1, SlotStatus.NONE, settings)).isEqualTo(LogicalSlots.NONE);

        Map<String, Decoding> earlier = Map.of("cdc", new Decoding("shop", "wal2json"));
        SlotStatus kept = new SlotStatus(CDC, Set.of(), List.of(), earlier, false);
        assertThat(published.next(1, kept, settings).consumers())
                .as("a slot that differs from its entry")
                .isEqualTo(earlier);
    }

    @Test
    void aConsumersSlotIsRequiredUnlessItIsIgnoredOrCopiesATable() {
        Settings settings =
                DynamicConfig.settings(
                                Map.of("ignore_slots", List.of(Map.of("plugin", "wal2json"))))
                        .settings();
        Map<String, Decoding> slots =
                Map.of(
                        "cdc",
                        SHOP,
                        "pg_16401_sync_16385_7301",
                        SHOP,
                        "ignored",
                        new Decoding("shop", "wal2json"));
        LogicalSlots published =
                LogicalSlots.NONE.next(
                        1,
                        new SlotStatus(slots.keySet(), Set.of(), List.of(), slots, false),
                        settings);
        assertThat(published.required()).isEqualTo(CDC);
        assertThat(published.consumers()).isEqualTo(Map.of("cdc", SHOP));
        assertThat(published.unknownToPatroni()).containsExactly("cdc");
        assertThat(published.next(2, SlotStatus.NONE, settings).lost()).isEqualTo(CDC);
        assertThat(published.next(1, SlotStatus.NONE, settings)).isEqualTo(LogicalSlots.NONE);
    }

    @Test
    void aPromotionDoesNotHideThatASlotWasInvalidated() {
        SlotStatus local =
                new SlotStatus(Set.of(), Set.of(), List.of(), Map.of("cdc", SHOP), false);
        LogicalSlots published = LogicalSlots.NONE.next(1, local, Settings.defaults());
        assertThat(published.required()).isEmpty();
        assertThat(published.mayCreate("cdc")).isFalse();
        assertThat(published.next(2, SlotStatus.NONE, Settings.defaults()).lost()).isEqualTo(CDC);
        assertThat(published.next(1, SlotStatus.NONE, Settings.defaults()).mayCreate("cdc"))
                .isTrue();
    }

    @Test
    void consumersAreHeldBackInSynchronousModeUnlessTheUserHasDecided() {
        Map<String, Object> ownList =
                Map.of("parameters", Map.of("synchronized_standby_slots", "dr"));
        assertThat(holdsBack(Map.of())).isFalse();
        assertThat(holdsBack(Map.of("synchronous_mode", true))).isTrue();
        assertThat(holdsBack(Map.of("synchronous_mode", true, "postgresql", ownList))).isFalse();
        assertThat(
                        holdsBack(
                                Map.of(
                                        "synchronous_mode",
                                        true,
                                        "manage_synchronized_standby_slots",
                                        false)))
                .isFalse();
    }

    private static boolean holdsBack(Map<String, Object> document) {
        return DynamicConfig.settings(document).settings().holdsConsumersBack();
    }

    @Test
    void aDroppedSlotIsNotLost() {
        assertThat(PUBLISHED.next(1, SlotStatus.NONE, MANAGED)).isEqualTo(LogicalSlots.NONE);
    }

    @Test
    void aSlotStaysLostUntilItExistsAgain() {
        LogicalSlots lost =
                PUBLISHED.next(2, SlotStatus.NONE, MANAGED).next(3, SlotStatus.NONE, MANAGED);
        assertThat(lost)
                .isEqualTo(new LogicalSlots(3, Set.of(), Set.of(), CDC, Map.of(), Set.of()));
        assertThat(lost.next(3, WITH_CDC, MANAGED).lost()).isEmpty();
    }

    @Test
    void theSlotListNamesEveryStandby() {
        assertThat(StandbyNames.any(1, List.of("postgres-2", "postgres-0")).slots())
                .containsExactly("postgres_0", "postgres_2");
        assertThat(StandbyNames.nobody(true).slots()).containsExactly(StandbyNames.NOBODY);
        assertThat(StandbyNames.OFF.slots()).isEmpty();
    }
}
