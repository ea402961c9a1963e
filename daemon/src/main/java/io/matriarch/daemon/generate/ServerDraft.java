package io.matriarch.daemon.generate;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.config.value.Words;
import io.matriarch.postgres.bootstrap.RunningServer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A first document for a server that runs already: its settings become those of the cluster. */
final class ServerDraft {
    /** What the member sets by itself, by other keys of its file or as it finds it. */
    private static final Set<String> OF_MEMBER =
            Set.of(
                    "cluster_name",
                    "config_file",
                    "data_directory",
                    "external_pid_file",
                    "hba_file",
                    "hosts_file",
                    "ident_file",
                    "listen_addresses",
                    "port",
                    "synchronous_standby_names");

    /** What names places and programs of one machine does not travel to the others. */
    private static final Pattern OF_MACHINE =
            Pattern.compile(".*_(command|file|dir|directory|directories|path|libraries)");

    /** Every member needs the same list, or logical slots stop working after a failover. */
    private static final String OUTPUT_PLUGINS = "output_plugin_libraries";

    private final RunningServer server;

    ServerDraft(RunningServer server) {
        this.server = server;
    }

    /**
     * @param sample what is to be changed
     * @param environment wins over all else
     */
    Map<String, Object> over(Map<String, Object> sample, Map<String, Object> environment) {
        Map<String, Object> document = new LinkedHashMap<>(sample);
        String cluster = setting("cluster_name");
        if (!cluster.isEmpty()) {
            document.put("scope", cluster);
        }
        Map<String, Object> own = new LinkedHashMap<>();
        Map<String, Object> shared = new LinkedHashMap<>();
        server.settings()
                .forEach(
                        (name, value) -> {
                            if (!OF_MEMBER.contains(name) && !PostgresParameters.isRecovery(name)) {
                                boolean machine =
                                        OF_MACHINE.matcher(name).matches()
                                                && !name.equals(OUTPUT_PLUGINS);
                                (machine ? own : shared).put(name, value);
                            }
                        });
        document.put("bootstrap", bootstrap(section(document, "bootstrap"), shared));
        document.put("postgresql", postgresql(section(document, "postgresql"), own));
        return DynamicConfig.patch(document, environment);
    }

    private static Map<String, Object> bootstrap(
            Map<String, Object> sample, Map<String, Object> parameters) {
        Map<String, Object> dcs = section(sample, "dcs");
        Map<String, Object> postgresql = section(dcs, "postgresql");
        Map<String, Object> all = section(postgresql, "parameters");
        all.putAll(parameters);
        postgresql.put("parameters", all);
        dcs.put("postgresql", postgresql);
        // The server keeps its mode, and any synchronous_standby_names in its own files.
        dcs.put("synchronous_mode", false);
        sample.put("dcs", dcs);
        return sample;
    }

    private Map<String, Object> postgresql(
            Map<String, Object> sample, Map<String, Object> parameters) {
        String port = setting("port");
        String listen =
                Words.split(setting("listen_addresses")).stream()
                        .map(OwnHost::bracketed)
                        .collect(Collectors.joining(","));
        String connect = sample.get("connect_address").toString();
        sample.put("listen", (listen.isEmpty() ? "localhost" : listen) + ":" + port);
        sample.put("connect_address", connect.substring(0, connect.lastIndexOf(':') + 1) + port);
        sample.put("data_dir", setting("data_directory"));
        sample.put("bin_dir", server.binDir());
        sample.put(
                "authentication",
                Draft.map(
                        "superuser", superuser(),
                        "replication", Draft.account(Draft.REPLICATION)));
        sample.put("parameters", parameters);
        sample.put("pg_hba", accessRules());
        if (!server.userNames().isEmpty()) {
            sample.put("pg_ident", server.userNames());
        }
        if (!server.hosts().isEmpty()) {
            sample.put("pg_hosts", server.hosts());
        }
        return sample;
    }

    private Map<String, Object> superuser() {
        Map<String, Object> account =
                Draft.account(server.login().getOrDefault("user", System.getProperty("user.name")));
        Set<String> known = Declarations.section("postgresql.authentication.superuser").keySet();
        server.login()
                .forEach(
                        (key, value) -> {
                            if (known.contains(key)) {
                                account.put(key, value);
                            }
                        });
        return account;
    }

    /** Others must be let in to copy, to follow and to rewind. */
    private List<String> accessRules() {
        String method = setting("password_encryption").equals("md5") ? "md5" : "scram-sha-256";
        List<String> rules = new ArrayList<>(server.accessRules());
        rules.add("host replication " + Draft.REPLICATION + " samenet " + method);
        rules.add("host all " + superuser().get("username") + " samenet " + method);
        return rules;
    }

    private String setting(String name) {
        return server.settings().getOrDefault(name, "");
    }

    private static Map<String, Object> section(Map<String, Object> of, String key) {
        Map<String, Object> copy = new LinkedHashMap<>();
        if (of.get(key) instanceof Map<?, ?> section) {
            section.forEach((name, value) -> copy.put(name.toString(), value));
        }
        return copy;
    }
}
