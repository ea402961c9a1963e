package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.OtherSite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a merged {@code postgresql} section into its record. */
final class PostgresSection {
    /** The suffixes of the settings for one role. */
    static final List<String> ROLES = List.of("primary", "replica", "standby_leader");

    private static final Set<String> LOOPBACK = Set.of("*", "localhost", "0.0.0.0", "127.0.0.1");

    private PostgresSection() {}

    /**
     * @param site the primary cluster, if this is a standby cluster
     */
    static PostgresConfig read(ConfigSection section, Optional<OtherSite> site) {
        HostPort listen =
                section.optional("listen", HostPort.class)
                        .orElseThrow(() -> section.missing("listen", "host:port"));
        Optional<HostPort> connect = section.optional("connect_address", HostPort.class);
        String dataDir =
                section.text("data_dir")
                        .map(PostgresSection::absolute)
                        .orElseThrow(() -> section.missing("data_dir", "a directory"));
        String configDir =
                section.text("config_dir").map(PostgresSection::absolute).orElse(dataDir);
        Map<String, Credentials> roles = credentials(section);
        List<String> methods = methods(section);
        return new PostgresConfig(
                listen,
                connect.orElseGet(() -> local(listen)),
                section.optional("proxy_address", HostPort.class),
                dataDir,
                configDir,
                section.textOrDefault("config_base_name"),
                section.textOrDefault("bin_dir"),
                section.texts("bin_name"),
                section.textOrDefault("database"),
                section.text("pgpass")
                        .map(PostgresSection::absolute)
                        .orElseGet(() -> absolute(System.getProperty("user.home") + "/pgpass")),
                roles.get("superuser"),
                roles.get("replication"),
                roles.get("rewind"),
                parameters(section, configDir),
                roleParameters(section),
                lines(section, "pg_hba"),
                section.list("pg_ident"),
                section.text("custom_conf"),
                gucs(section.section("recovery_conf")),
                section.texts("callbacks"),
                section.text("pre_promote"),
                section.text("before_stop"),
                Duration.ofSeconds(section.integer("pg_ctl_timeout")),
                section.optional("archive_stall_timeout", Long.class).map(Duration::ofSeconds),
                section.flag("use_pg_rewind"),
                CommandOptions.rewind(section.values().get("rewind"), section::warn),
                section.flag("remove_data_directory_on_rewind_failure"),
                section.flag("remove_data_directory_on_diverged_timelines"),
                section.flag("use_slots"),
                methods,
                methodSections(section, methods),
                CommandOptions.basebackup(section.values().get("basebackup"), section::warn),
                section.flag("use_unix_socket"),
                roleLines(section, "pg_hba"),
                roleLines(section, "pg_ident"),
                section.list("pg_hosts"),
                roleLines(section, "pg_hosts"),
                section.text("krbsrvname"),
                section.flag("use_unix_socket_repl"),
                site);
    }

    /** A role without its own lines uses the general ones. */
    private static Map<String, List<String>> roleLines(ConfigSection section, String file) {
        Map<String, List<String>> ofRoles = new LinkedHashMap<>();
        for (String role : ROLES) {
            List<String> lines = lines(section, file + "_" + role);
            if (!lines.isEmpty()) {
                ofRoles.put(role, lines);
            }
        }
        if (!ofRoles.isEmpty() && ofRoles.size() < ROLES.size() && section.list(file).isEmpty()) {
            section.warn(
                    "postgresql.%1$s_%2$s stays in effect when the role changes, because there is no"
                                    .formatted(file, ofRoles.keySet().iterator().next())
                            + " postgresql.%s for the other roles; add it".formatted(file));
        }
        return ofRoles;
    }

    private static List<String> lines(ConfigSection section, String key) {
        return key.startsWith("pg_hba")
                ? AccessRules.read(section, key, section.pathOf(key))
                : section.list(key);
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize().toString();
    }

    /** The address that this member itself would use. */
    private static HostPort local(HostPort listen) {
        String host =
                listen.hosts().stream().anyMatch(LOOPBACK::contains) ? "localhost" : listen.host();
        // At "::", PostgreSQL accepts only IPv6, and localhost is often only 127.0.0.1.
        return new HostPort(List.of(host.equals("::") ? "::1" : host), listen.port());
    }

    private static Map<String, Credentials> credentials(ConfigSection section) {
        ConfigSection roles = section.section("authentication");
        Credentials superuser = credentials(roles, "superuser");
        Credentials rewind = credentials(roles, "rewind");
        return Map.of(
                "superuser",
                superuser,
                "replication",
                credentials(roles, "replication"),
                "rewind",
                rewind.values().isEmpty() ? superuser : rewind);
    }

    /** Old files have other keys too. They are dropped, as in Patroni. */
    private static Credentials credentials(ConfigSection roles, String role) {
        ConfigSection section = roles.section(role);
        Map<String, String> values = new LinkedHashMap<>();
        for (String key : Declarations.section("postgresql.authentication." + role).keySet()) {
            section.text(key).ifPresent(text -> values.put(key, text));
        }
        if (values.getOrDefault("password", "").matches("(?s).*[\\r\\n].*")) {
            throw section.refused(
                    "password",
                    " contains a line break, which replication and pg_rewind cannot use; write it on"
                            + " one line, without | or >");
        }
        return new Credentials(values);
    }

    private static Map<String, String> parameters(ConfigSection section, String configDir) {
        Map<String, String> parameters = gucs(section.section("parameters"));
        for (String key : List.of("hba_file", "ident_file", "hosts_file")) {
            String file = "pg_" + key.replace("_file", ".conf");
            String value = parameters.get(key);
            String standard = Path.of(configDir, file).toString();
            if (value != null) {
                String path = Path.of(configDir).resolve(value).normalize().toString();
                parameters.put(key, path);
                parameters.remove(key, standard);
            }
        }
        return parameters;
    }

    private static Map<String, Map<String, String>> roleParameters(ConfigSection section) {
        Map<String, Map<String, String>> overlays = new LinkedHashMap<>();
        for (String role : ROLES) {
            Map<String, String> overlay = gucs(section.section("parameters_" + role));
            if (!overlay.isEmpty()) {
                overlays.put(role, overlay);
            }
        }
        return overlays;
    }

    /** Values as PostgreSQL reads them, in the order of the file. */
    static Map<String, String> gucs(ConfigSection section) {
        Map<String, String> gucs = new LinkedHashMap<>();
        section.values()
                .forEach(
                        (name, value) -> {
                            if (value instanceof Map) {
                                throw section.wrong(name, "a single value");
                            }
                            // An invalid name would prevent PostgreSQL from starting.
                            if (value != null && ConfigChange.isWritable(name)) {
                                gucs.put(name, Words.guc(value));
                            }
                        });
        return gucs;
    }

    private static List<String> methods(ConfigSection section) {
        return Stream.of("create_replica_methods", "create_replica_method")
                .map(section::list)
                .filter(methods -> !methods.isEmpty())
                .findFirst()
                .orElse(List.of(section.declaration("create_replica_methods").defaultValue()));
    }

    private static Map<String, Map<String, Object>> methodSections(
            ConfigSection section, List<String> methods) {
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        for (String method : methods) {
            if (!method.equals("basebackup")) {
                sections.put(method, section.section(method).values());
            }
        }
        return sections;
    }
}
