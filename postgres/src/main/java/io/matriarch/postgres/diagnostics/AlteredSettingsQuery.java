package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads what {@code ALTER SYSTEM} has set on the local server. */
final class AlteredSettingsQuery {
    private static final Logger LOG = LoggerFactory.getLogger(AlteredSettingsQuery.class);

    /** Four digits tell two texts apart, and are too few to confirm a guessed password. */
    private static final String QUERY =
            """
            SELECT lower(f.name), CASE WHEN s.vartype <> 'string' THEN f.setting
                                       ELSE 'text #' || left(encode(sha256(%s), 'hex'), 4) END
            FROM pg_file_settings f LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
            WHERE f.sourcefile LIKE '%%/postgresql.auto.conf' AND f.name IS NOT NULL ORDER BY seqno
            """
                    .formatted(Sql.bytesOf("f.setting"));

    private AlteredSettingsQuery() {}

    /** Empty if PostgreSQL does not respond. */
    static Optional<AlteredSettings> run(Installation installation) {
        try (Connection server = Sql.monitor(installation.login());
                Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(QUERY)) {
            Map<String, String> values = new TreeMap<>();
            while (row.next()) {
                values.put(row.getString(1), row.getString(2));
            }
            return Optional.of(new AlteredSettings(values));
        } catch (SQLException e) {
            LOG.info("could not read the values from ALTER SYSTEM: {}", SqlErrors.text(e));
            return Optional.empty();
        }
    }
}
