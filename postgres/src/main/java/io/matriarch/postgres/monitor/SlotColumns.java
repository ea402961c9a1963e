package io.matriarch.postgres.monitor;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.SlotSettings.Decoding;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.postgres.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The columns of the status query that are about logical slots. */
final class SlotColumns {
    /**
     * For each slot: whether it is usable, its failover option, its database and its plugin. A
     * streaming standby that synchronizes slots drops its own failover slots, so they do not count.
     */
    private static final String TEMPLATE =
            """
            (SELECT pg_catalog.json_object_agg(s.slot_name, pg_catalog.json_build_array(
                      (%2$s AND (%3$s OR wr.status IS DISTINCT FROM 'streaming' OR NOT %5$s)),
                      %1$s, %4$s, s.plugin))
               FROM pg_catalog.pg_get_replication_slots() s
               JOIN pg_catalog.pg_database d ON d.oid = s.datoid
              WHERE NOT s.temporary AND s.confirmed_flush_lsn IS NOT NULL) AS logical_slots,
            %5$s AS synchronizes_slots,
            COALESCE(pg_catalog.current_setting('synchronized_standby_slots', true), '') AS slot_list
            """;

    private SlotColumns() {}

    /** The query must provide the WAL receiver as {@code wr}. */
    static String text(int version) {
        boolean failover = PostgresFeature.FAILOVER_SLOTS.isInServerVersion(version);
        return TEMPLATE.formatted(
                failover ? "s.failover" : "false",
                PostgresFeature.SLOT_WAL_STATUS.isInServerVersion(version)
                        ? "s.wal_status <> 'lost'"
                        : "true",
                failover ? "s.synced OR NOT s.failover" : "true",
                Sql.sendable("d.datname"),
                failover ? "pg_catalog.current_setting('sync_replication_slots')::bool" : "false");
    }

    static SlotStatus read(ResultSet row) throws SQLException {
        String json = row.getString("logical_slots");
        Map<String, Object> slots = json == null ? Map.of() : Json.object(json);
        Set<String> usable = new HashSet<>();
        Set<String> failover = new HashSet<>();
        Map<String, Decoding> definitions = new HashMap<>();
        slots.forEach(
                (name, value) -> {
                    List<?> slot = (List<?>) value;
                    definitions.put(name, new Decoding((String) slot.get(2), (String) slot.get(3)));
                    if (Boolean.TRUE.equals(slot.get(0))) {
                        usable.add(name);
                        if (Boolean.TRUE.equals(slot.get(1))) {
                            failover.add(name);
                        }
                    }
                });
        return new SlotStatus(
                usable,
                failover,
                Stream.of(row.getString("slot_list").toLowerCase(Locale.ROOT).split(","))
                        .map(name -> name.replace("\"", "").strip())
                        .filter(name -> !name.isEmpty())
                        .toList(),
                definitions,
                row.getBoolean("synchronizes_slots"));
    }
}
