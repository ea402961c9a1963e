package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Databases.Database;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What PostgreSQL has of the section {@code databases}.
 *
 * @param roles the owners that exist
 * @param owned for each database that exists, whether it has the owner of {@code cluster.yml}
 */
record DatabaseCatalog(Map<String, Role> roles, Map<String, Boolean> owned) {
    /**
     * The comment on a role whose password {@code apply} may change. It is stored with the role.
     */
    static final String MARK = "Created by matriarchctl apply";

    static final DatabaseCatalog EMPTY = new DatabaseCatalog(Map.of(), Map.of());

    private static final String ROLE =
            "SELECT (SELECT concat(shobj_description(oid, 'pg_authid') IS NOT DISTINCT FROM %s, '|', rolpassword) FROM pg_authid WHERE rolname = %s), 1";
    private static final String DATABASE =
            "SELECT (SELECT pg_get_userbyid(datdba) = %s FROM pg_database WHERE datname = %s), 1";

    /**
     * @param current whether it has the password in its file
     */
    record Role(boolean createdByApply, boolean current) {}

    static DatabaseCatalog read(LeaderSql sql, ClusterFiles files) {
        Databases wanted = files.cluster().section(Databases.class).orElseThrow();
        Iterator<String[]> rows =
                sql
                        .run(
                                Stream.concat(
                                        wanted.owners().stream()
                                                .map(
                                                        owner ->
                                                                ROLE.formatted(
                                                                        LeaderSql.literal(MARK),
                                                                        LeaderSql.literal(owner))),
                                        wanted.entries().stream()
                                                .map(
                                                        it ->
                                                                DATABASE.formatted(
                                                                        LeaderSql.literal(
                                                                                it.owner()),
                                                                        LeaderSql.literal(
                                                                                it.name())))))
                        .stream()
                        .map(row -> row.split("\\|"))
                        .iterator();
        DatabaseCatalog catalog = new DatabaseCatalog(new HashMap<>(), new HashMap<>());
        for (String owner : wanted.owners()) {
            String[] row = rows.next();
            if (!row[0].isEmpty()) {
                catalog.roles.put(
                        owner,
                        new Role(
                                row[0].equals("t"),
                                RolePasswords.matches(owner, files.passwordOf(owner), row[1])));
            }
        }
        for (Database database : wanted.entries()) {
            String[] row = rows.next();
            if (!row[0].isEmpty()) {
                catalog.owned.put(database.name(), row[0].equals("t"));
            }
        }
        return catalog;
    }
}
