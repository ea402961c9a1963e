package io.matriarch.daemon.generate;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A first document of a member: what is known by itself, and a mark for what is not. */
final class Draft {
    /** Stands where somebody has to fill something in. */
    static final String OPEN = Secrets.PLACEHOLDER;

    static final String REPLICATION = "replicator";

    /** In seconds. Decision 0043 explains the value. */
    private static final int SHORT_TTL = 10;

    private final String address = OwnHost.address().or(OwnHost::name).orElse(OPEN);

    /**
     * @param environment wins over all else
     */
    Map<String, Object> sample(Map<String, Object> environment) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("scope", OPEN);
        document.put("name", OwnHost.name().orElse(OPEN));
        document.put("log", usual("log", "type", "level", "traceback_level", "format"));
        document.put("restapi", restapi());
        document.put("ctl", map("members", List.of(OPEN)));
        if (Declarations.stores().stream().noneMatch(environment::containsKey)) {
            document.put("etcd3", map("hosts", List.of(OPEN)));
        }
        document.put("bootstrap", map("dcs", firstConfiguration(), "initdb", initdbOptions()));
        document.put("postgresql", postgresql());
        document.put("tags", map("failover_priority", 1, "sync_priority", 1, "clonefrom", true));
        return DynamicConfig.patch(document, environment);
    }

    /** The synchronous sample. It has a short lease, except on Consul, whose minimum is 20 s. */
    Map<String, Object> forNewCluster(Map<String, Object> environment) {
        Map<String, Object> dcs = map("synchronous_mode", true);
        if (!environment.containsKey("consul")) {
            dcs.put("short_ttl", SHORT_TTL);
        }
        return sample(DynamicConfig.patch(map("bootstrap", map("dcs", dcs)), environment));
    }

    private Map<String, Object> restapi() {
        Map<String, Object> section = addresses(8008);
        section.put("authentication", account("admin"));
        return section;
    }

    /**
     * Without the two methods, initdb trusts local connections, and before PostgreSQL 14 it hashes
     * the superuser's password with MD5.
     */
    private static List<Object> initdbOptions() {
        return List.of(
                "data-checksums", map("auth-local", "peer"), map("auth-host", "scram-sha-256"));
    }

    private static Map<String, Object> firstConfiguration() {
        Map<String, Object> dcs = usual(Declarations.DYNAMIC, "loop_wait", "retry_timeout", "ttl");
        Map<String, Object> parameters = new LinkedHashMap<>();
        Declarations.section(Declarations.DYNAMIC + ".postgresql.parameters").values().stream()
                .filter(setting -> !setting.key().equals("wal_keep_segments"))
                .forEach(setting -> parameters.put(setting.key(), usual(setting)));
        dcs.put(
                "postgresql",
                map("use_pg_rewind", true, "use_slots", true, "parameters", parameters));
        return dcs;
    }

    private Map<String, Object> postgresql() {
        Map<String, Object> section = addresses(5432);
        section.put("data_dir", OPEN);
        section.put("bin_dir", installed());
        section.put("basebackup", map("checkpoint", "fast"));
        section.put(
                "authentication",
                map(
                        "superuser", account("postgres"),
                        "replication", account(REPLICATION),
                        "rewind", account("rewind_user")));
        section.put("parameters", map("password_encryption", "scram-sha-256"));
        section.put(
                "pg_hba",
                List.of(
                        "local all all peer",
                        "host all all all scram-sha-256",
                        "host replication " + REPLICATION + " all scram-sha-256"));
        return section;
    }

    static Map<String, Object> account(String name) {
        return map("username", name, "password", OPEN);
    }

    Map<String, Object> addresses(int port) {
        return map("listen", address + ":" + port, "connect_address", address + ":" + port);
    }

    /** The newest PostgreSQL of Debian's packages, which is not on the path; else the path. */
    private static String installed() {
        Path packages = Path.of("/usr/lib/postgresql");
        String[] versions = packages.toFile().list();
        return Stream.ofNullable(versions)
                .flatMap(Arrays::stream)
                .filter(version -> version.matches("[0-9]+"))
                .sorted((a, b) -> Integer.compare(Integer.parseInt(b), Integer.parseInt(a)))
                .map(version -> packages.resolve(version).resolve("bin"))
                .filter(folder -> Files.isExecutable(folder.resolve("postgres")))
                .findFirst()
                .map(Path::toString)
                .orElse("");
    }

    /** What holds without a word, so that it is seen and can be changed. */
    private static Map<String, Object> usual(String section, String... keys) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (String key : keys) {
            values.put(key, usual(Declarations.section(section).get(key)));
        }
        return values;
    }

    private static Object usual(Setting setting) {
        return setting.type().kind() == Kind.INTEGER
                ? (Object) Long.valueOf(setting.defaultValue())
                : setting.defaultValue();
    }

    /** Keys and values in turn, in this order. */
    static Map<String, Object> map(Object... pairs) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put(pairs[i].toString(), pairs[i + 1]);
        }
        return map;
    }
}
