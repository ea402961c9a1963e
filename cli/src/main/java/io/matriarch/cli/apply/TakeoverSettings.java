package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.SettingText;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.guc.ControlledParameters;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.SlotName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts the paths, parameters and access rules of an existing server into a new cluster. Pure. */
public record TakeoverSettings(ExistingServer server) {
    private static final String REPLICATION = "replicator";
    private static final String REWIND = "rewind_user";

    /** For the name of a role that the server has already. */
    private static final String OWN = "matriarch_";

    /** The roles that {@link #server} must know about. */
    static final List<String> ROLES = List.of(ExistingServer.SUPERUSER, REPLICATION, REWIND);

    /** The members have the cluster's certificates, and no directory of the package below /run. */
    private static final List<String> REPLACED =
            List.of(
                    "ssl",
                    "ssl_cert_file",
                    "ssl_key_file",
                    "ssl_passphrase_command",
                    "stats_temp_directory");

    private static final Pattern OTHER_FILE = Pattern.compile("^include|^[^#]*(^|[\\s,])@");

    /**
     * @param cluster with the defaults of a new cluster, of which only those for the cluster itself
     *     stay
     * @param member on whose host the server runs
     */
    public ClusterSpec applyTo(ClusterSpec cluster, ClusterNode member) {
        if (server.standby()) {
            throw new CtlError(
                    "The server of %s is a standby; name the host of its primary"
                            .formatted(member.name()));
        }
        Map<String, Object> dynamic =
                new HashMap<>(Map.of("pg_hba", accessRules(), "parameters", shared(cluster)));
        Stream.of("pg_ident", "pg_hosts")
                .filter(file -> !server.draft().list("postgresql." + file).isEmpty())
                .forEach(
                        file ->
                                dynamic.put(
                                        file,
                                        withoutOtherFiles(
                                                server.draft().list("postgresql." + file))));
        Map<String, Object> dcs = new HashMap<>(Map.of("postgresql", dynamic));
        if (!slots(cluster).isEmpty()) {
            dcs.put("slots", slots(cluster));
        }
        Map<String, Object> bootstrap = new HashMap<>(Map.of("dcs", dcs));
        bootstrap.put("initdb", null);
        return listening(
                cluster.patched(Map.of("bootstrap", bootstrap, "postgresql", local())), member);
    }

    /** Only a permanent slot follows the primary. A member takes the slot of its own name. */
    private Map<String, Object> slots(ClusterSpec cluster) {
        return server.slots().stream()
                .filter(
                        slot ->
                                cluster.members().stream()
                                        .noneMatch(it -> SlotName.of(it.name()).equals(slot)))
                .collect(Collectors.toMap(slot -> slot, _ -> Map.of("type", "physical")));
    }

    private Map<String, Object> local() {
        Map<String, Object> own =
                new HashMap<>(
                        DynamicSettings.section(
                                server.draft().document(), "postgresql.parameters"));
        own.keySet().removeAll(REPLACED);
        own.values().removeIf(""::equals);
        Map<String, Object> superuser = new HashMap<>();
        if (hasOwnClientCa()) {
            superuser.put("sslcert", null);
            superuser.put("sslkey", null);
        }
        Map<String, Object> local = new HashMap<>();
        local.put("bin_dir", server.draft().get("postgresql.bin_dir"));
        local.put("data_dir", server.draft().get("postgresql.data_dir"));
        local.put("auto_tune", null);
        // Until its restart, the server has neither the cluster's certificate nor its rules.
        local.put("use_unix_socket", true);
        local.put("parameters", own);
        local.put(
                "authentication",
                Map.of(
                        "superuser",
                        superuser,
                        "replication",
                        Map.of("username", free(REPLICATION)),
                        "rewind",
                        Map.of("username", free(REWIND))));
        return local;
    }

    private Map<String, Object> shared(ClusterSpec cluster) {
        Map<String, Object> shared =
                new HashMap<>(
                        DynamicSettings.section(
                                server.draft().document(),
                                DynamicSettings.PREFIX + "postgresql.parameters"));
        shared.keySet().removeAll(REPLACED);
        // pg_rewind needs it.
        shared.remove("wal_log_hints");
        // Otherwise no commit would wait for the synchronous standby.
        if (StrictMode.isSynchronous(DynamicSettings.of(cluster))
                && server.setting("synchronous_commit").matches("off|local")) {
            shared.put("synchronous_commit", "on");
        }
        // A cluster cannot run with a value such as wal_level = minimal, so its default applies.
        shared.entrySet()
                .removeIf(
                        parameter -> {
                            List<String> objections = new ArrayList<>();
                            ControlledParameters.inForce(
                                    Map.of(parameter.getKey(), parameter.getValue()), objections);
                            return !objections.isEmpty();
                        });
        DynamicSettings.section(DynamicSettings.of(cluster), "postgresql.parameters")
                .keySet()
                .forEach(name -> shared.putIfAbsent(name, null));
        return shared;
    }

    private String free(String role) {
        return server.secrets().containsKey(role) ? OWN + role : role;
    }

    /** The server then accepts no client certificate of the cluster's CA. */
    private boolean hasOwnClientCa() {
        return !server.setting("ssl_ca_file").isEmpty();
    }

    /**
     * For each existing role, the server's rules come first, so each client meets the same rule as
     * before.
     */
    private List<String> accessRules() {
        // A rule for SCRAM rejects an MD5 hash, and one for MD5 accepts both.
        boolean md5 =
                server.setting("password_encryption").equals("md5")
                        || server.secrets()
                                .getOrDefault(ExistingServer.SUPERUSER, "")
                                .startsWith("md5");
        String method = md5 ? "md5" : "scram-sha-256";
        List<String> rules = new ArrayList<>();
        rules.add("hostssl replication %s all %s".formatted(free(REPLICATION), method));
        rules.add("hostssl all %s all %s".formatted(free(REWIND), method));
        rules.addAll(withoutOtherFiles(server.accessRules()));
        rules.add(
                "hostssl all,replication %s %s"
                        .formatted(
                                ExistingServer.SUPERUSER,
                                hasOwnClientCa()
                                        ? "samenet " + method
                                        : "all " + method + " clientcert=verify-ca"));
        return rules;
    }

    private static List<String> withoutOtherFiles(List<String> rules) {
        for (String rule : rules) {
            if (OTHER_FILE.matcher(rule).find()) {
                throw new CtlError(
                        "The server's rule \"%s\" reads another file, which the other members would lack; write that file's contents into the rules, and reload"
                                .formatted(
                                        SettingText.of(
                                                "rule", Optional.of(rule), Optional.empty())));
            }
        }
        return rules;
    }

    /**
     * The server keeps its addresses. Unless it has all, they are of no use to the other members.
     */
    private ClusterSpec listening(ClusterSpec cluster, ClusterNode member) {
        Set<String> addresses =
                new LinkedHashSet<>(Words.split(server.setting("listen_addresses")));
        int port = member.ports().postgres();
        if (cluster.section(VirtualIp.class).isPresent() || !member.hasIpAddress()) {
            return cluster;
        }
        if (!Collections.disjoint(addresses, List.of("*", "0.0.0.0", "::"))) {
            return cluster.patched(Map.of("postgresql", Map.of("listen", "*:" + port)));
        }
        addresses.add(member.host());
        String listen =
                addresses.stream()
                        .map(it -> it.contains(":") ? "[" + it + "]" : it)
                        .collect(Collectors.joining(",", "", ":" + port));
        ClusterNode changed =
                new ClusterNode(
                        member.name(),
                        member.host(),
                        member.site(),
                        false,
                        member.ports(),
                        Map.of("postgresql", Map.of("listen", listen)));
        return new ClusterSpec(
                cluster.name(),
                cluster.nodes().stream().map(node -> node.equals(member) ? changed : node).toList(),
                cluster.clientHosts(),
                cluster.configDir(),
                cluster.dcs(),
                cluster.settings(),
                cluster.sections());
    }
}
