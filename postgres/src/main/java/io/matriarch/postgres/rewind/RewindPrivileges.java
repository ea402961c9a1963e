package io.matriarch.postgres.rewind;

import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** What pg_rewind's role needs on its source. A database that is created again loses the grants. */
public final class RewindPrivileges {
    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final List<String> FUNCTIONS =
            List.of(
                    "pg_catalog.pg_ls_dir(text, boolean, boolean)",
                    "pg_catalog.pg_stat_file(text, boolean)",
                    "pg_catalog.pg_read_binary_file(text)",
                    "pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean)");

    private RewindPrivileges() {}

    /** The statement that gives them to a role. */
    public static String grant(String role) {
        return "GRANT EXECUTE ON FUNCTION "
                + String.join(", ", FUNCTIONS)
                + " TO "
                + Sql.identifier(role);
    }

    /** Fails like a rejected login if the role of this connection lacks one. */
    public static void require(Connection source) throws SQLException {
        String all =
                FUNCTIONS.stream()
                        .map(it -> "has_function_privilege(" + Sql.literal(it) + ", 'EXECUTE')")
                        .collect(Collectors.joining(" AND "));
        List<String> lacking = Sql.column(source, "SELECT current_user WHERE NOT (" + all + ")");
        if (!lacking.isEmpty()) {
            throw new SQLException(
                    "the role cannot run pg_rewind; on the primary, in database \"%s\", run: %s"
                            .formatted(source.getCatalog(), grant(lacking.get(0))),
                    INSUFFICIENT_PRIVILEGE);
        }
    }
}
