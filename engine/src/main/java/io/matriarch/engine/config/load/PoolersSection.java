package io.matriarch.engine.config.load;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.schema.YamlSection;
import io.matriarch.engine.config.value.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code poolers}. */
final class PoolersSection {
    private static final int PGBOUNCER_PORT = 6432;
    private static final int LONGEST_TIMEOUT = 3600;

    private PoolersSection() {}

    /** Empty if the section lists no pooler. */
    static Optional<PoolersConfig> read(YamlSection section) {
        List<HostPort> hosts =
                section.list("hosts").stream().map(text -> host(section, text)).distinct().toList();
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> login = new HashMap<>();
        login.put("user", section.usually("username"));
        login.put("sslmode", section.word("sslmode"));
        for (String key : List.of("password", "sslrootcert")) {
            section.text(key).ifPresent(value -> login.put(key, value));
        }
        String database = section.usually("database");
        if (!database.matches("\\w{1,63}")) {
            throw section.wrong("database", "a name of letters, digits and underscores");
        }
        return Optional.of(
                new PoolersConfig(
                        hosts,
                        login,
                        database,
                        section.flag("local"),
                        timeout(section, "pause_timeout"),
                        timeout(section, "resume_timeout")));
    }

    private static HostPort host(YamlSection section, String text) {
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

    private static Duration timeout(YamlSection section, String key) {
        long seconds = section.integer(key);
        if (seconds < 1 || seconds > LONGEST_TIMEOUT) {
            throw section.wrong(key, "a number of seconds from 1 to " + LONGEST_TIMEOUT);
        }
        return Duration.ofSeconds(seconds);
    }
}
