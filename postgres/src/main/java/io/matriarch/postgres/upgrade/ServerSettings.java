package io.matriarch.postgres.upgrade;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.dynamic.LockTableSize;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.ConfigLine;
import io.matriarch.postgres.conf.ConfigPaths;
import io.matriarch.postgres.conf.ParameterTrial;
import io.matriarch.postgres.conf.UsableParameters;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.procedure.PrivateServer;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A server's whole configuration, without its includes.
 *
 * @param lines of a configuration file; the last line for a parameter counts
 */
record ServerSettings(List<String> lines) {
    /** They name the member's own files. */
    private static final Pattern PATHS =
            Pattern.compile("data_directory|(config|hba|ident|hosts|external_pid)_file");

    /**
     * A private server must not reach or disturb anything else, and nothing may interrupt its work.
     */
    private static final Pattern NOT_PRIVATE =
            Pattern.compile(
                    String.join(
                            "|",
                            PrivateServer.NOT_INHERITED,
                            "port|listen_addresses|cluster_name|stats_temp_directory|lc_messages",
                            "max_slot_wal_keep_size|\\w*work_mem|default_tablespace"));

    private static final String FILES =
            """
    SELECT pg_catalog.lower(name), %s, sourcefile = pg_catalog.current_setting('config_file'),
           sourcefile LIKE '%%/postgresql.auto.conf'
    FROM pg_catalog.pg_file_settings WHERE name IS NOT NULL AND setting IS NOT NULL ORDER BY seqno
    """
                    .formatted(Sql.bytesOf("setting"));

    /** What a primary of this version gets when the daemon starts it with this program. */
    static ServerSettings of(
            Connection server, Supplier<Installation> installation, int major, String postgres)
            throws IOException, SQLException {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> alterSystem = new LinkedHashMap<>();
        boolean mainIsGenerated = new ConfigPaths(installation.get()).readInstead().isEmpty();
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(FILES)) {
            while (row.next()) {
                if (!(mainIsGenerated && row.getBoolean(3))) {
                    (row.getBoolean(4) ? alterSystem : values)
                            .put(row.getString(1), LosslessText.decode(row.getBytes(2)));
                }
            }
        }
        Map<String, String> configured = new TreeMap<>(configured(installation.get(), major));
        // The daemon leaves out what the running server rejects, but a newer one may accept it.
        configured.keySet().removeIf(PostgresParameters::isRecovery);
        Set<String> rejected =
                new UsableParameters(installation)
                        .refusals(
                                configured(
                                        installation.get(), installation.get().directory().major()))
                        .keySet();
        rejected.retainAll(configured.keySet());
        for (String name : rejected) {
            if (ParameterTrial.refusal(
                            installation.get(), postgres, Map.of(name, configured.get(name)))
                    .isPresent()) {
                configured.remove(name);
            }
        }
        values.putAll(configured);
        alterSystem
                .keySet()
                .removeIf(
                        name ->
                                configured.containsKey(name)
                                        && PostgresParameters.isOnCommandLine(name));
        values.putAll(alterSystem);
        values.putIfAbsent("ssl_cert_file", "server.crt");
        values.putIfAbsent("ssl_key_file", "server.key");
        values.replaceAll(
                (name, value) ->
                        name.matches("ssl_.*_(file|dir)")
                                        && !value.isEmpty()
                                        && !value.startsWith("/")
                                ? installation.get().dataPath() + "/" + value
                                : value);
        return new ServerSettings(
                        values.entrySet().stream()
                                .map(it -> ConfigLine.write(it.getKey(), it.getValue()).strip())
                                .toList())
                .without(PATHS);
    }

    private static Map<String, String> configured(Installation installation, int major) {
        EffectiveConfig config = installation.effective();
        return PostgresParameters.forVersion(
                config.postgresqlWith(
                        LockTableSize.withDefault(config.settings().document(), major)),
                major,
                installation.setup().scope(),
                Role.PRIMARY);
    }

    Path writeTo(Path file) throws IOException {
        return Files.write(file, LosslessText.encode(String.join("\n", lines) + "\n"));
    }

    ServerSettings forPrivateServer() {
        return without(NOT_PRIVATE);
    }

    private ServerSettings without(Pattern names) {
        return new ServerSettings(
                lines.stream()
                        .filter(line -> !names.matcher(line.split("[ =]", 2)[0]).matches())
                        .toList());
    }
}
