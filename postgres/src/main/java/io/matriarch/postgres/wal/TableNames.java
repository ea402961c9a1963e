package io.matriarch.postgres.wal;

import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up the tables of relation files in the catalogs of a running server. */
public final class TableNames {
    private static final Logger log = LoggerFactory.getLogger(TableNames.class);

    private static final String FOREIGN = "new relation ";

    /** The SQLSTATE if pg_hba.conf does not admit the superuser to a database. */
    private static final String LOGIN_REFUSED = "28000";

    /** An index or a TOAST table stands for its table. */
    private static final String TABLES =
            """
    SELECT file.position, pg_catalog.quote_ident(pg_catalog.current_database()) || '.' ||
           CASE n.nspname WHEN 'pg_catalog' THEN 'pg_catalog.*'
                ELSE pg_catalog.format('%%I.%%I', n.nspname, c.relname) END
    FROM (VALUES %s) file (position, relation)
    LEFT JOIN pg_catalog.pg_index i ON i.indexrelid = file.relation
    LEFT JOIN pg_catalog.pg_class main ON main.reltoastrelid = coalesce(i.indrelid, file.relation)
    JOIN pg_catalog.pg_class c ON c.oid = coalesce(main.oid, i.indrelid, file.relation)
    JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
    """;

    private TableNames() {}

    /**
     * Gives names of the form {@code database.schema.table}, without duplicates. All system
     * catalogs of a database are {@code database.pg_catalog.*}. A file that has no table, or whose
     * database admits no connection, is given by its numbers.
     *
     * @param address libpq keys of a superuser connection to any database
     * @param foreign files that are not looked up, because another timeline created them
     * @throws SQLException if a later attempt may find more names
     */
    public static List<String> of(
            Map<String, String> address, List<RelationFile> files, Set<RelationFile> foreign)
            throws SQLException {
        Map<RelationFile, String> names = new HashMap<>();
        for (Map.Entry<Integer, String> database : databases(address).entrySet()) {
            List<RelationFile> own =
                    files.stream()
                            .filter(
                                    file ->
                                            file.database() == database.getKey()
                                                    && !foreign.contains(file))
                            .toList();
            if (!own.isEmpty()) {
                names.putAll(lookUp(address, database.getValue(), own));
            }
        }
        return files.stream()
                .map(file -> names.getOrDefault(file, unnamed(file, foreign)))
                .distinct()
                .toList();
    }

    /** Like {@link #of}, for the results of {@link #unnamed}. */
    public static List<String> ofUnnamed(Map<String, String> address, List<String> labels)
            throws SQLException {
        return of(
                address,
                parse(labels.stream()),
                Set.copyOf(parse(labels.stream().filter(label -> label.startsWith(FOREIGN)))));
    }

    private static List<RelationFile> parse(Stream<String> labels) {
        return labels.flatMap(label -> RelationFile.parse(label).stream()).toList();
    }

    public static String unnamed(RelationFile file, Set<RelationFile> foreign) {
        return (foreign.contains(file) ? FOREIGN : "relation ") + file.text();
    }

    private static Map<Integer, String> databases(Map<String, String> address) throws SQLException {
        try (Connection connection = Sql.monitor(address);
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT oid, datname FROM pg_catalog.pg_database WHERE datallowconn"
                                        + " UNION ALL SELECT 0, pg_catalog.current_database()")) {
            Map<Integer, String> names = new HashMap<>();
            while (rows.next()) {
                names.put((int) rows.getLong(1), rows.getString(2));
            }
            return names;
        }
    }

    private static Map<RelationFile, String> lookUp(
            Map<String, String> address, String database, List<RelationFile> files)
            throws SQLException {
        Map<String, String> keys = new HashMap<>(address);
        keys.put("dbname", database);
        List<String> values = new ArrayList<>();
        for (RelationFile file : files) {
            values.add(
                    "(%s, pg_catalog.pg_filenode_relation(%s, %s)::pg_catalog.oid)"
                            .formatted(
                                    values.size(),
                                    Integer.toUnsignedString(file.tablespace()),
                                    Integer.toUnsignedString(file.filenode())));
        }
        Map<RelationFile, String> names = new HashMap<>();
        try (Connection connection = Sql.monitor(keys);
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(TABLES.formatted(String.join(", ", values)))) {
            while (rows.next()) {
                names.put(files.get(rows.getInt(1)), rows.getString(2));
            }
        } catch (SQLException e) {
            if (!LOGIN_REFUSED.equals(e.getSQLState())) {
                throw e;
            }
            log.warn(
                    "could not look up table names in database \"{}\": {}",
                    database,
                    e.getMessage());
        }
        return names;
    }
}
