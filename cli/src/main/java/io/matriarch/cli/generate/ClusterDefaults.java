package io.matriarch.cli.generate;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.PostgresFeature;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The settings of a new cluster. {@code docs/generated-settings.md} gives the reasons. */
final class ClusterDefaults {
    private static final int PASSWORD_BYTES = 24;
    private static final int SHORT_TTL_SECONDS = 10;
    private static final String SCRAM = "scram-sha-256";
    private static final String SUPERUSER = "postgres";

    static final List<Object> INITDB =
            List.of(
                    Map.of("encoding", "UTF8"),
                    Map.of("locale", "C.UTF-8"),
                    "data-checksums",
                    Map.of("auth-local", "peer"),
                    Map.of("auth-host", SCRAM));

    private static final Map<String, Object> PARAMETERS =
            Map.of(
                    "password_encryption", SCRAM,
                    "log_line_prefix", "%m [%p] %q%u@%d ",
                    "log_checkpoints", "on",
                    "log_lock_waits", "on",
                    "log_min_duration_statement", "1s",
                    "log_parameter_max_length", 0,
                    "log_autovacuum_min_duration", "10s",
                    "log_temp_files", "10MB");

    private ClusterDefaults() {}

    static Map<String, Object> of(ClusterSpec cluster, boolean synchronous) {
        String pem = cluster.configDir().resolve(ClusterConfigs.MEMBER_PEM).toString();
        String ca = cluster.configDir().resolve(ClusterConfigs.CA_CERTIFICATE).toString();
        Map<String, Object> superuser = new HashMap<>(login(SUPERUSER));
        superuser.putAll(Map.of("sslcert", pem, "sslkey", pem));
        Map<String, Object> roles =
                Map.of(
                        "superuser",
                        superuser,
                        "replication",
                        login("replicator"),
                        "rewind",
                        login("rewind_user"));
        Map<String, Object> postgresql =
                Map.of(
                        "authentication",
                        roles,
                        "auto_tune",
                        true,
                        "basebackup",
                        Map.of("checkpoint", "fast"),
                        "parameters",
                        Map.of("ssl_ca_file", ca));
        return Map.of(
                "restapi", Map.of("authentication", login("admin")),
                "bootstrap", Map.of("dcs", dynamic(cluster, synchronous), "initdb", INITDB),
                "postgresql", postgresql);
    }

    /** Whether {@code generate cluster} can have written the setting with this path. */
    static boolean isGenerated(String path) {
        ClusterNode node = ClusterNode.parse("member=host@site", false, ClusterNode.Ports.DEFAULT);
        ClusterSpec sample =
                new ClusterSpec(
                        "sample", List.of(node), List.of(), Path.of("/etc"), "etcd3", Map.of());
        return path.matches("postgresql\\.(bin|data)_dir")
                || Declarations.stores().contains(path.split("\\.")[0])
                || Stream.of(true, false)
                        .anyMatch(mode -> ConfigText.flat(of(sample, mode)).containsKey(path));
    }

    private static Map<String, Object> dynamic(ClusterSpec cluster, boolean synchronous) {
        Map<String, Object> settings = new HashMap<>();
        boolean hasTtl =
                NewClusterSettings.valueAt(cluster.settings(), "bootstrap.dcs.ttl").isPresent();
        // By default, Consul grants no lease below 20 s.
        if (!hasTtl && !cluster.dcs().equals("consul")) {
            settings.put("short_ttl", SHORT_TTL_SECONDS);
        }
        // Embedded Raft runs in the members, so it has a quorum whenever all of them respond.
        if (!cluster.usesRaft()) {
            settings.put("failsafe_mode", true);
        }
        settings.put("synchronous_mode", synchronous);
        if (StrictMode.isSynchronous(DynamicConfig.patch(settings, DynamicSettings.of(cluster)))) {
            settings.put(StrictMode.KEY, StrictMode.suits(StrictMode.members(cluster)));
        } else {
            settings.put("check_timeline", true);
        }
        settings.put("crash_handover", true);
        if (synchronous && cluster.members().get(0).site().isPresent()) {
            settings.put("synchronous_cross_site", "prefer_remote");
        }
        settings.put(
                "postgresql",
                Map.of(
                        "use_pg_rewind",
                        true,
                        "pg_hba",
                        pgHba(cluster),
                        "parameters",
                        parameters(cluster)));
        return settings;
    }

    /** A server without {@code log_parameter_max_length} would log a slow query's parameters. */
    private static Map<String, Object> parameters(ClusterSpec cluster) {
        Map<String, Object> parameters = new HashMap<>(PARAMETERS);
        if (NewClusterSettings.valueAt(cluster.settings(), "postgresql.bin_dir")
                .flatMap(binDir -> PostgresPaths.version(binDir.toString()))
                .filter(major -> !PostgresFeature.LOG_PARAMETER_MAX_LENGTH.isIn(major))
                .isPresent()) {
            parameters.remove("log_min_duration_statement");
            parameters.remove("log_parameter_max_length");
        }
        return parameters;
    }

    /** No rule names a member's address, so the rules stay right when the members change. */
    private static List<String> pgHba(ClusterSpec cluster) {
        String name =
                NewClusterSettings.valueAt(
                                cluster.settings(), "postgresql.authentication.superuser.username")
                        .map(Object::toString)
                        .orElse(SUPERUSER);
        String superuser = name.equals(SUPERUSER) ? name : '"' + name.replace("\"", "\"\"") + '"';
        // A rule for SCRAM rejects an MD5 hash, and one for MD5 accepts both.
        boolean md5 =
                Stream.of("", "bootstrap.dcs.")
                        .map(prefix -> prefix + "postgresql.parameters.password_encryption")
                        .flatMap(
                                path ->
                                        NewClusterSettings.valueAt(cluster.settings(), path)
                                                .stream())
                        .anyMatch(value -> !value.toString().equalsIgnoreCase(SCRAM));
        String method = md5 ? "md5" : SCRAM;
        return List.of(
                "local all all peer",
                "local replication all peer",
                "hostssl all,replication %s all %s clientcert=verify-ca"
                        .formatted(superuser, method),
                "hostssl replication all all " + method,
                "hostssl all all all " + method);
    }

    private static Map<String, Object> login(String username) {
        return Map.of("username", username, "password", newPassword());
    }

    static String newPassword() {
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        return HexFormat.of().formatHex(password);
    }
}
