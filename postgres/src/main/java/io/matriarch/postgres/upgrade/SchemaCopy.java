package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Copies the roles and each database's schema into the scratch cluster, as pg_upgrade will. */
record SchemaCopy(LiveServer live, UpgradeServer scratch, CheckReport report) {
    /** pg_dump locks all tables of a database at once. The clients' locks get room to double. */
    private static final String LOCKS =
            """
    SELECT pg_catalog.count(*) FROM pg_catalog.pg_class WHERE relkind IN ('r', 'p')
    HAVING pg_catalog.count(*) + 2 * (SELECT pg_catalog.count(*) FROM pg_catalog.pg_locks)
                > pg_catalog.current_setting('max_locks_per_transaction')::bigint
        * (pg_catalog.current_setting('max_connections')::int
           + pg_catalog.current_setting('max_prepared_transactions')::int)
    """;

    /**
     * Returns the databases that were copied. The scratch server must run in binary upgrade mode.
     */
    List<String> run(List<String> databases) throws IOException {
        dump(
                "pg_dumpall",
                live.installation().get().config().database(),
                "--roles-only",
                "--no-role-passwords",
                "--database=" + live.installation().get().config().database());
        restore(
                "psql",
                "template1",
                "--no-psqlrc",
                "--quiet",
                "--set=ON_ERROR_STOP=on",
                "--file=" + file());
        List<String> copied = new ArrayList<>();
        for (String name : databases) {
            report.passes(
                    "could not restore the schema of database \""
                            + name
                            + "\" on the new version; change, rename or drop the object that the error names: ",
                    () -> {
                        if (fitsLockTable(name)) {
                            copy(name);
                            copied.add(name);
                        }
                    });
        }
        return copied;
    }

    /** A dump that fills the lock table would make the clients' queries fail. */
    private boolean fitsLockTable(String name) throws SQLException {
        try (Connection database = live.connect(name)) {
            List<String> tables = Sql.column(database, LOCKS);
            tables.forEach(
                    count ->
                            report.notes.add(
                                    "the schema of database \"%s\" was not rehearsed, and pg_upgrade may fail, because its %s tables may not fit into the lock table; raise max_locks_per_transaction"
                                            .formatted(name, count)));
            return tables.isEmpty();
        }
    }

    private void copy(String name) throws IOException {
        dump(
                "pg_dump",
                name,
                "--schema-only",
                "--no-blobs",
                "--no-tablespaces",
                "--format=custom",
                "--lock-wait-timeout=60000");
        // Tablespaces are left out, because their directories have the live data.
        List<String> options =
                new ArrayList<>(List.of("--create", "--no-tablespaces", "--exit-on-error", file()));
        if (Set.of("postgres", "template1").contains(name)) {
            options.add(0, "--clean");
        }
        restore(
                "pg_restore",
                name.equals("template1") ? "postgres" : "template1",
                options.toArray(String[]::new));
    }

    private String file() {
        return scratch.tools().directory().resolve("schema.dump").toString();
    }

    private void dump(String program, String database, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(
                List.of(
                        "--binary-upgrade",
                        "--quote-all-identifiers",
                        "--no-sync",
                        "--role=" + scratch.superuser(),
                        "--file=" + file(),
                        "--dbname=" + live.connectionString(database, scratch.major())));
        scratch.tools().run(scratch.binDir().resolve(program), arguments, live.environment());
    }

    private void restore(String program, String database, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(
                0,
                "--dbname="
                        + ConnInfo.write(
                                scratch.address(database, scratch.superuser()), scratch.major()));
        // Before version 17, only the replication role keeps event triggers from firing.
        scratch.tools()
                .run(
                        scratch.binDir().resolve(program),
                        arguments,
                        Map.of(
                                "PGOPTIONS",
                                LiveServer.clientOptions(scratch.major())
                                        + " -c session_replication_role=replica"));
    }
}
