package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tries the upgrade on a scratch cluster of the new version. Every member starts that cluster with
 * its own configuration. The leader also restores the schema into it, and logs in to each database.
 */
final class UpgradeRehearsal {
    /** One role for each combination of settings that ALTER ROLE has made. */
    private static final String ROLES_WITH_SETTINGS =
            """
    SELECT DISTINCT ON (s.setconfig) r.rolname
    FROM pg_catalog.pg_db_role_setting s JOIN pg_catalog.pg_roles r ON r.oid = s.setrole, pg_catalog.pg_database d
    WHERE d.datname = pg_catalog.current_database() AND s.setdatabase IN (0, d.oid)
      AND r.rolcanlogin AND r.rolconnlimit <> 0 AND d.datconnlimit <> 0
      AND pg_catalog.has_database_privilege(r.oid, d.oid, 'CONNECT')
      AND NOT EXISTS (SELECT FROM pg_catalog.pg_db_role_setting WHERE setconfig::text LIKE '%event_triggers=%')
    """;

    private final Supplier<Installation> installation;
    private final LiveServer live;
    private final ServerInventory inventory;
    private final CheckReport report;

    UpgradeRehearsal(
            Supplier<Installation> installation, ServerInventory inventory, CheckReport report) {
        this.installation = installation;
        this.live = new LiveServer(installation);
        this.inventory = inventory;
        this.report = report;
    }

    /**
     * @param hba the member's authentication rules
     */
    void run(NewCluster configured, Path hba, boolean leads) {
        if (!report.passes("", configured::initdb)) {
            return;
        }
        boolean serves = report.passes("", () -> tryConfiguration(configured.scratchServer()));
        // A wrong parameter or a missing library must not hide the other obstacles.
        NewCluster cluster = serves ? configured : configured.withoutConfiguration();
        UpgradeServer server = cluster.scratchServer();
        if (!serves && !report.passes("", () -> tryConfiguration(server))) {
            return;
        }
        if (serves) {
            report.passes(
                    "the new version rejects pg_hba.conf: ",
                    () -> server.run(List.of("--hba_file=" + hba), () -> {}));
        }
        report.passes(
                "",
                () ->
                        UpgradeHook.tryOut(
                                installation.get(), leads ? Role.PRIMARY : Role.REPLICA, server));
        if (leads) {
            checkWithPgUpgrade(cluster, server.superuser());
            report.passes("could not rehearse the upgrade: ", () -> trySchema(server));
        }
        report.notes.add(
                "not rehearsed: the contents of tables, tablespaces, the allocation of the configured memory, background workers, event triggers, WAL archiving, and your application");
    }

    private void tryConfiguration(UpgradeServer server) throws IOException, SQLException {
        // This also validates the values that the scratch server does not get.
        Path file = server.settings().writeTo(server.tools().directory().resolve("member.conf"));
        Commands.Result result =
                server.tools()
                        .attempt(
                                server.binDir().resolve("postgres"),
                                List.of(
                                        "-D",
                                        server.data().toString(),
                                        "--config-file=" + file,
                                        "--lc_messages=C",
                                        "-C",
                                        "port"),
                                Map.of());
        if (!result.ok()) {
            throw new IOException(
                    "PostgreSQL %d rejects the configuration; pg_file_settings shows where a parameter is set: %s"
                            .formatted(
                                    server.major(),
                                    UpgradeTools.errorSummary(
                                            result.output()
                                                    .replaceAll(
                                                            " in file \".*|.*configuration file .* contains errors",
                                                            ""))));
        }
        server.run(
                List.of(),
                () -> {
                    try (Connection connection = server.connect("template1")) {
                        inventory.checkExtensions(connection);
                    } catch (SQLException e) {
                        throw new IOException(
                                "could not log in to the new version with this member's configuration: "
                                        + ErrorText.of(e),
                                e);
                    }
                });
    }

    private void trySchema(UpgradeServer server) throws IOException, SQLException {
        List<String> copied = new ArrayList<>();
        server.run(
                UpgradeServer.BINARY_UPGRADE,
                () ->
                        copied.addAll(
                                new SchemaCopy(live, server, report).run(inventory.databases())));
        server.run(
                List.of(),
                () -> {
                    for (String name : copied) {
                        report.passes(
                                "could not use database \"" + name + "\" on the new version: ",
                                () -> tryDatabase(server, name));
                    }
                });
    }

    private void tryDatabase(UpgradeServer server, String name) throws SQLException {
        List<String> roles;
        try (Connection before = live.connect(name);
                Connection after = server.connect(name)) {
            List<String> changes = CollationVersions.changes(before, after);
            if (!changes.isEmpty()) {
                report.notes.add(
                        "the new binaries have another ICU or C library version for these collations of database \"%s\": %s. Their indexes CAN RETURN WRONG RESULTS after the upgrade until you REINDEX them; then run ALTER COLLATION ... REFRESH VERSION, or ALTER DATABASE ... REFRESH COLLATION VERSION"
                                .formatted(name, String.join(", ", changes)));
            }
            roles = Sql.column(after, ROLES_WITH_SETTINGS);
        }
        for (String role : roles) {
            report.passes(
                    "role \"%s\" could not log in to database \"%s\" on the new version: "
                            .formatted(role, name),
                    () -> server.connect(name, role).close());
        }
    }

    /** pg_upgrade reaches a running server only through the first of its Unix sockets. */
    private void checkWithPgUpgrade(NewCluster cluster, String superuser) {
        Path data = installation.get().directory().realPath();
        Optional<PostmasterFile> running =
                PostmasterFile.read(data).filter(file -> file.sockets().startsWith("/"));
        Optional<String> reason =
                running.isEmpty()
                        ? Optional.of("PostgreSQL has no Unix socket")
                        : socketRefusal(running.get(), superuser);
        if (reason.isPresent()) {
            report.notes.add(
                    "pg_upgrade --check could not run in advance (%s). If its checks fail during the upgrade, the old version is started again"
                            .formatted(reason.get()));
            return;
        }
        report.passes(
                "",
                () ->
                        cluster.check(
                                UpgradeTools.resolve(installation.get().binDir()),
                                data,
                                running.get().port(),
                                live.environment()));
    }

    private Optional<String> socketRefusal(PostmasterFile server, String superuser) {
        Map<String, String> keys = live.address("template1");
        keys.putAll(
                Map.of(
                        "host",
                        server.sockets(),
                        "port",
                        Integer.toString(server.port()),
                        "user",
                        superuser));
        try {
            Sql.unhurried(keys).close();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(ErrorText.of(e));
        }
    }
}
