package io.matriarch.engine.config.load;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.value.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code poolers}. */
final class PoolersSection {
    private static final int PGBOUNCER_PORT = 6432;

    private PoolersSection() {}

    /** Empty if the section lists no pooler. */
    static Optional<PoolersConfig> read(ConfigSection section) {
        List<HostPort> hosts =
                section.list("hosts").stream().map(text -> host(section, text)).distinct().toList();
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> login = new HashMap<>();
        login.put("user", section.textOrDefault("username"));
        login.put("sslmode", section.word("sslmode"));
        for (String key : List.of("password", "sslrootcert")) {
            section.text(key).ifPresent(value -> login.put(key, value));
        }
        String database = section.textOrDefault("database");
        if (!database.matches("\\w{1,63}")) {
            throw section.wrong("database", "a name of letters, digits and underscores");
        }
        return Optional.of(
                new PoolersConfig(
                        hosts,
                        login,
                        database,
                        section.flag("local"),
                        Duration.ofSeconds(section.integer("pause_timeout")),
                        Duration.ofSeconds(section.integer("resume_timeout"))));
    }

    private static HostPort host(ConfigSection section, String text) {
        try {
            HostPort address = HostPort.parse(text, PGBOUNCER_PORT);
            if (address.hosts().size() > 1 || address.isEveryAddress()) {
                throw new IllegalArgumentException("\"" + text + "\" is not one host");
            }
            return address;
        } catch (IllegalArgumentException e) {
            throw section.refused(
                    "hosts", " must list the host:port of each PgBouncer: " + e.getMessage());
        }
    }
}
