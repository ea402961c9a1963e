package io.matriarch.postgres.restore;

import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Carries the roles with which the members and the poolers log in from the running cluster to the
 * incoming data. Only their present attributes, passwords and groups are known to work with the
 * present pg_hba.conf.
 */
record MemberRoles(RestoreDirectory directory) {
    private static final String FILE = "roles.json";

    /** Statements that define the roles, each with a role that must exist for it. */
    private static final String DEFINITIONS =
            """
            WITH RECURSIVE named AS (SELECT * FROM pg_authid WHERE rolname = ANY (?)),
            memberships AS (
                SELECT roleid, member, to_jsonb(m) AS options FROM pg_auth_members m WHERE member IN (SELECT oid FROM named)
                UNION SELECT m.roleid, m.member, to_jsonb(m) FROM pg_auth_members m JOIN memberships ON m.member = memberships.roleid)
            SELECT format('ALTER ROLE %I %sLOGIN %sSUPERUSER %sREPLICATION CONNECTION LIMIT %s VALID UNTIL %L PASSWORD %L',
                    rolname, CASE WHEN NOT rolcanlogin THEN 'NO' END, CASE WHEN NOT rolsuper THEN 'NO' END,
                    CASE WHEN NOT rolreplication THEN 'NO' END, rolconnlimit, coalesce(rolvaliduntil, 'infinity'), rolpassword),
                rolname
            FROM named
            UNION ALL SELECT format('GRANT %s TO %s%s', roleid::regrole, member::regrole,
                    ' WITH INHERIT ' || (options ->> 'inherit_option') || ', SET ' || (options ->> 'set_option')),
                pg_get_userbyid(roleid)
            FROM memberships
            """;

    private static Map<String, Object> definitions(Connection server, Collection<?> names)
            throws SQLException {
        Map<String, Object> definitions = new TreeMap<>();
        try (PreparedStatement statement = server.prepareStatement(DEFINITIONS)) {
            statement.setArray(1, server.createArrayOf("text", names.toArray()));
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    definitions.put(row.getString(1), row.getString(2));
                }
            }
        }
        return definitions;
    }

    /** Records these roles as the running cluster has them. */
    void save(Connection live, List<String> names) throws IOException, SQLException {
        directory.write(FILE, definitions(live, names));
    }

    private Map<String, Object> missingIn(Connection incoming) throws IOException, SQLException {
        Map<String, Object> missing = new TreeMap<>(directory.read(FILE).values());
        missing.keySet().removeAll(definitions(incoming, missing.values()).keySet());
        return missing;
    }

    /** The roles that {@link #apply} would change or create. */
    Set<String> outdatedIn(Connection incoming) throws IOException, SQLException {
        return missingIn(incoming).values().stream()
                .map(String::valueOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The cluster has no primary now, so a statement that fails gives only a warning. */
    void apply(Connection incoming, List<String> warnings) throws IOException, SQLException {
        Set<String> absent = outdatedIn(incoming);
        if (absent.isEmpty()) {
            return;
        }
        Sql.column(incoming, "SELECT rolname FROM pg_roles").forEach(absent::remove);
        Map<String, Object> statements = new LinkedHashMap<>();
        absent.forEach(name -> statements.put("CREATE ROLE " + Sql.identifier(name), name));
        statements.putAll(missingIn(incoming));
        for (Map.Entry<String, Object> entry : statements.entrySet()) {
            try (Statement statement = incoming.createStatement()) {
                statement.execute(entry.getKey());
            } catch (SQLException e) {
                warnings.add(
                        "could not update role \"%s\": %s"
                                .formatted(entry.getValue(), SqlErrors.text(e)));
            }
        }
    }
}
