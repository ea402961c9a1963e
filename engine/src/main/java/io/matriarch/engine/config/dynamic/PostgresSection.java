package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.schema.YamlSection;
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

/** Reads a merged {@code postgresql} section into its record. */
final class PostgresSection {
    /** Suffixes of what an operator may set for one role. */
    static final List<String> ROLES = List.of("primary", "replica", "standby_leader");

    private static final int PORT = 5432;
    private static final Set<String> LOOPBACK = Set.of("*", "localhost", "0.0.0.0", "127.0.0.1");

    private PostgresSection() {}

    /**
     * @param site that the cluster follows, if it does
     */
    static PostgresConfig read(
            YamlSection section, Optional<OtherSite> site, List<String> warnings) {
        HostPort listen =
                section.hostPort("listen", PORT)
                        .orElseThrow(() -> section.missing("listen", "host:port"));
        Optional<HostPort> connect = section.hostPort("connect_address", PORT);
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
                section.hostPort("proxy_address", PORT),
                dataDir,
                configDir,
                section.usually("config_base_name"),
                section.usually("bin_dir"),
                section.texts("bin_name"),
                section.usually("database"),
                section.text("pgpass")
                        .map(PostgresSection::absolute)
                        .orElseGet(() -> absolute(System.getProperty("user.home") + "/pgpass")),
                roles.get("superuser"),
                roles.get("replication"),
                roles.get("rewind"),
                parameters(section, configDir),
                roleParameters(section),
                AccessRules.normalised(section.lines("pg_hba"), "postgresql.pg_hba", warnings),
                section.lines("pg_ident"),
                section.textUnlessOff("custom_conf"),
                gucs(section.section("recovery_conf")),
                section.texts("callbacks"),
                section.textUnlessOff("pre_promote"),
                section.textUnlessOff("before_stop"),
                startTimeout(section, warnings),
                section.allowed("archive_stall_timeout")
                        .flatMap(Words::rounded)
                        .map(Duration::ofSeconds),
                section.flag("use_pg_rewind"),
                CommandOptions.rewind(section.values().get("rewind"), warnings),
                section.flag("remove_data_directory_on_rewind_failure"),
                section.flag("remove_data_directory_on_diverged_timelines"),
                section.flag("use_slots"),
                methods,
                methodSections(section, methods),
                CommandOptions.basebackup(section.values().get("basebackup"), warnings),
                section.flag("use_unix_socket"),
                roleLines(section, "pg_hba", warnings),
                roleLines(section, "pg_ident", warnings),
                section.lines("pg_hosts"),
                roleLines(section, "pg_hosts", warnings),
                section.textUnlessOff("krbsrvname"),
                section.flag("use_unix_socket_repl"),
                site);
    }

    /** For a role without lines of its own the general ones hold. */
    private static Map<String, List<String>> roleLines(
            YamlSection section, String file, List<String> warnings) {
        Map<String, List<String>> ofRoles = new LinkedHashMap<>();
        for (String role : ROLES) {
            String key = file + "_" + role;
            List<String> lines = section.lines(key);
            if (!lines.isEmpty()) {
                ofRoles.put(
                        role,
                        file.equals("pg_hba")
                                ? AccessRules.normalised(lines, "postgresql." + key, warnings)
                                : lines);
            }
        }
        if (!ofRoles.isEmpty() && ofRoles.size() < ROLES.size() && section.lines(file).isEmpty()) {
            warnings.add(
                    "postgresql.%1$s_%2$s stays in effect when the role changes, because there is no"
                                    .formatted(file, ofRoles.keySet().iterator().next())
                            + " postgresql.%s for the other roles; add it".formatted(file));
        }
        return ofRoles;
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

    private static Map<String, Credentials> credentials(YamlSection section) {
        YamlSection roles = section.section("authentication");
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

    /** Other keys, which old files carry, are dropped as the peer does. */
    private static Credentials credentials(YamlSection roles, String role) {
        YamlSection section = roles.section(role);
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

    private static Map<String, String> parameters(YamlSection section, String configDir) {
        Map<String, String> parameters = gucs(section.section("parameters"));
        for (String key : List.of("hba_file", "ident_file", "hosts_file")) {
            String file = "pg_" + key.replace("_file", ".conf");
            String value = parameters.get(key);
            String usual = Path.of(configDir, file).toString();
            if (value != null) {
                String path = Path.of(configDir).resolve(value).normalize().toString();
                parameters.put(key, path);
                parameters.remove(key, usual);
            }
        }
        return parameters;
    }

    private static Map<String, Map<String, String>> roleParameters(YamlSection section) {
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
    static Map<String, String> gucs(YamlSection section) {
        Map<String, String> gucs = new LinkedHashMap<>();
        section.values()
                .forEach(
                        (name, value) -> {
                            if (value instanceof Map) {
                                throw section.wrong(name, "a single value");
                            }
                            // One that the file cannot hold would keep the server from starting.
                            if (value != null && ConfigChange.isWritable(name)) {
                                gucs.put(name, Words.guc(value));
                            }
                        });
        return gucs;
    }

    private static Duration startTimeout(YamlSection section, List<String> warnings) {
        Optional<Object> value = section.value("pg_ctl_timeout");
        Optional<Long> seconds = value.flatMap(Words::rounded).filter(n -> n >= 0);
        if (value.isPresent() && seconds.isEmpty()) {
            warnings.add(
                    "postgresql.pg_ctl_timeout must be a number of seconds; "
                            + section.usual("pg_ctl_timeout")
                            + " is used instead");
        }
        return Duration.ofSeconds(
                seconds.orElseGet(() -> Long.parseLong(section.usual("pg_ctl_timeout"))));
    }

    private static List<String> methods(YamlSection section) {
        List<String> methods =
                section.list(
                        section.list("create_replica_methods").isEmpty()
                                ? "create_replica_method"
                                : "create_replica_methods");
        return methods.isEmpty() ? List.of(section.usual("create_replica_methods")) : methods;
    }

    private static Map<String, Map<String, Object>> methodSections(
            YamlSection section, List<String> methods) {
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        for (String method : methods) {
            if (!method.equals("basebackup")) {
                sections.put(method, section.section(method).values());
            }
        }
        return sections;
    }
}
