package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.ApplicationName;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The part of the {@link UpgradeCheck} that queries the old server and the new one. */
final class ServerInventory {

    /** A standby must replay its lag while the primary is down. */
    private static final String LAGGING =
            """
            SELECT application_name FROM pg_catalog.pg_stat_replication
            WHERE CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
                ELSE pg_catalog.pg_current_wal_lsn() END - replay_lsn > 64 * 1024 * 1024
            """;

    private static final String LIBRARIES =
            """
            SELECT DISTINCT probin FROM pg_catalog.pg_proc p
            JOIN pg_catalog.pg_language l ON l.oid = p.prolang
            WHERE l.lanname = 'c' AND probin IS NOT NULL AND p.oid >= 16384
            """;

    private static final String CATALOG_BYTES =
            """
            SELECT pg_catalog.sum(pg_catalog.pg_total_relation_size(oid)) FROM pg_catalog.pg_class
            WHERE oid < 16384 AND relkind = 'r' AND relname <> 'pg_largeobject'
            """;

    private final Supplier<Installation> installation;
    private final DcsCache dcs;
    private final List<String> obstacles;
    private final List<String> notes;

    /** Each with a database that uses it. */
    private final Map<String, String> extensions = new TreeMap<>();

    private final Map<String, String> libraries = new TreeMap<>();
    private final List<String> databases = new ArrayList<>();
    private long catalogBytes;

    ServerInventory(
            Supplier<Installation> installation,
            DcsCache dcs,
            List<String> obstacles,
            List<String> notes) {
        this.installation = installation;
        this.dcs = dcs;
        this.obstacles = obstacles;
        this.notes = notes;
    }

    List<String> databases() {
        return databases;
    }

    /** Logical consumers receive nothing while the standby of one of these slots is stopped. */
    static List<String> awaitedSlots(Connection server) throws SQLException {
        return Sql.column(
                server,
                "SELECT pg_catalog.regexp_split_to_table(pg_catalog.lower(setting), '[ ,\"]+') FROM pg_catalog.pg_settings WHERE name = 'synchronized_standby_slots'");
    }

    long catalogBytes() {
        return catalogBytes;
    }

    private static boolean holds(Connection server, String condition) throws SQLException {
        return Sql.column(server, "SELECT " + condition).contains("t");
    }

    void checkReplication(Connection server, boolean leads) throws SQLException {
        boolean standby = holds(server, "pg_catalog.pg_is_in_recovery()");
        if (standby == leads) {
            obstacles.add("PostgreSQL is not running as a " + (leads ? "primary" : "standby"));
        } else if (standby) {
            HeldServer.replayObstacle(server).ifPresent(obstacles::add);
        }
        List<String> clients = Sql.column(server, LAGGING);
        dcs.view().stream()
                .flatMap(view -> view.members().keySet().stream())
                .filter(member -> clients.contains(ApplicationName.of(member)))
                .forEach(
                        member ->
                                obstacles.add(
                                        "standby "
                                                + member
                                                + " is more than 64 MB behind; wait until it has caught up"));
        if (!holds(server, "rolcanlogin FROM pg_catalog.pg_roles WHERE oid = 10")) {
            obstacles.add(
                    "pg_upgrade needs the bootstrap superuser, which is not allowed to log in; grant it LOGIN");
        }
        if (holds(
                server,
                "EXISTS (SELECT FROM pg_catalog.pg_settings WHERE name = 'max_slot_wal_keep_size' AND setting <> '-1')")) {
            notes.add(
                    "max_slot_wal_keep_size limits the WAL that is kept for a stopped standby, such as a spare; beyond it, that standby needs matriarchctl reinit");
        }
        if (!installation.get().config().useSlots()) {
            notes.add(
                    "use_slots is off, so only wal_keep_size keeps the WAL that the standbys need after the upgrade");
        }
    }

    void checkArchiving(Connection server, ServerProfile profile) throws SQLException {
        boolean usesArchive =
                profile.archives()
                        || installation
                                .get()
                                .config()
                                .recoveryConf()
                                .containsKey("restore_command");
        boolean needsCallbacks = usesArchive && StanzaUpgrade.of(installation.get()).isEmpty();
        if (needsCallbacks
                && UpgradeHook.command(installation.get(), UpgradeHook.EVENT).isEmpty()) {
            obstacles.add(
                    "the new cluster starts on timeline 1 and must not share the WAL archive of the old one; set postgresql.callbacks.on_major_upgrade to a script that switches the archive, or set restore.tool to pgbackrest");
        }
        if (needsCallbacks
                && UpgradeHook.command(installation.get(), UpgradeHook.CHECK_EVENT).isEmpty()) {
            notes.add(
                    "the backup tool was not tried with the new version; set postgresql.callbacks.on_major_upgrade_check");
        }
        if (profile.archives()) {
            notes.add(
                    "existing backups cannot be recovered past the upgrade; take a new backup afterwards");
            if (holds(
                    server,
                    "last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_catalog.pg_stat_archiver")) {
                obstacles.add("WAL archiving is failing; fix archive_command first");
            }
        }
    }

    void checkLogicalReplication(Connection server, boolean dropSlots) throws SQLException {
        boolean kept =
                PostgresFeature.UPGRADE_KEEPS_LOGICAL_SLOTS.isIn(
                        installation.get().directory().major());
        String logical =
                " FROM pg_catalog.pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";
        String slots =
                String.join(", ", Sql.column(server, "SELECT slot_name" + logical + " ORDER BY 1"));
        if (kept && !slots.isEmpty()) {
            for (String idle :
                    Sql.column(server, "SELECT slot_name" + logical + " AND NOT active")) {
                obstacles.add(
                        "logical slot \""
                                + idle
                                + "\" has no consumer, but pg_upgrade needs all its changes consumed; start the consumer, or drop the slot");
            }
            notes.add(
                    "the upgrade fails, and the old version is started again, unless the consumers of these logical slots have received all changes: "
                            + slots);
            for (String plugin : Sql.column(server, "SELECT plugin" + logical)) {
                libraries.put(plugin, "a logical slot");
            }
        } else if (dropSlots && !slots.isEmpty()) {
            notes.add(
                    "these logical slots will be dropped, and their consumers must be resynchronized: "
                            + slots);
        } else if (!slots.isEmpty()) {
            obstacles.add(
                    "pg_upgrade drops the logical slots of versions before 17: "
                            + slots
                            + "; to accept that, use --drop-logical-slots");
        }
        if (!kept && holds(server, "EXISTS (SELECT FROM pg_catalog.pg_subscription)")) {
            notes.add(
                    "subscriptions will be disabled and lose their table states; enable and refresh them afterwards");
        }
    }

    void readDatabases() throws SQLException {
        LiveServer live = new LiveServer(installation);
        for (String name : live.databases()) {
            String user = "database \"" + name + "\"";
            try (Connection database = live.connect(name)) {
                databases.add(name);
                Sql.column(database, "SELECT extname FROM pg_catalog.pg_extension")
                        .forEach(extension -> extensions.putIfAbsent(extension, user));
                Sql.column(database, LIBRARIES)
                        .forEach(library -> libraries.putIfAbsent(library, user));
                catalogBytes += Long.parseLong(Sql.column(database, CATALOG_BYTES).get(0));
            } catch (SQLException e) {
                obstacles.add("could not list the extensions of " + user + ": " + ErrorText.of(e));
            }
        }
    }

    void checkExtensions(Connection newServer) throws SQLException {
        List<String> available =
                Sql.column(newServer, "SELECT name FROM pg_catalog.pg_available_extensions");
        extensions.forEach(
                (name, user) -> {
                    if (!available.contains(name)) {
                        obstacles.add(
                                "extension \"%s\" of %s is not installed for the new version; install or drop it"
                                        .formatted(name, user));
                    }
                });
        for (Map.Entry<String, String> library : libraries.entrySet()) {
            try (Statement statement = newServer.createStatement()) {
                statement.execute("LOAD " + Sql.literal(library.getKey()));
            } catch (SQLException e) {
                obstacles.add(
                        "the new version could not load library \"%s\" of %s: %s"
                                .formatted(library.getKey(), library.getValue(), ErrorText.of(e)));
            }
        }
    }
}
