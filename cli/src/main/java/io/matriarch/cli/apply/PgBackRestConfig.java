package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupCertificates;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ConfigFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** pgBackRest's configuration file for one host. Pure. */
record PgBackRestConfig(BackupFiles host) {
    /** Archiving mostly waits for the network, so this does not depend on the CPUs. */
    private static final int ARCHIVE_PROCESSES = 4;

    private static final int MAX_PROCESSES = 8;

    String text() {
        Map<String, String> global =
                new TreeMap<>(Map.of("compress-type", "zst", "log-level-file", "off"));
        if (host.accessesStorage()) {
            global.putAll(host.repository().options());
            global.put("repo1-retention-full-type", "time");
            global.put("repo1-retention-full", Integer.toString(host.section().keepDays()));
            global.put("repo1-bundle", "y");
            global.put("start-fast", "y");
            // After a failover, the former primary can still write to its unfinished backup.
            global.put("resume", "n");
        }
        host.repository().host().ifPresent(address -> addTls(global, address));
        global.putAll(host.section().options());
        Map<String, String> stanza = new TreeMap<>();
        List<ClusterNode> servers = host.member().map(List::of).orElse(host.cluster().members());
        for (ClusterNode node : servers) {
            addServer(stanza, "pg" + (servers.indexOf(node) + 1), node);
        }
        return "# Repository: %s\n[global]\n%s\n%s[%s]\n%s"
                .formatted(
                        host.repository(),
                        lines(global),
                        commandSections(),
                        host.cluster().name(),
                        lines(stanza));
    }

    /** A backup and a restore test run beside the clients, so they leave most CPUs free. */
    private String commandSections() {
        String backup =
                commandSection(
                        "backup",
                        Map.of(
                                "log-level-console",
                                "info",
                                "process-max",
                                processes(host.cpus() / 4)));
        if (host.member().isEmpty()) {
            return backup;
        }
        // The directory of the sockets is in memory, so a full disk does not stop archiving.
        String sockets =
                Optional.of(socketDirectory(host.member().get()))
                        .filter(it -> !it.isEmpty())
                        .orElse("/var/run/postgresql");
        // On a slow link, the parallel uploads can take longer than the default timeout. But
        // archive-push polls ever more slowly, and can oversleep by a third of this time.
        Map<String, String> push =
                Map.of(
                        "archive-timeout",
                        "120",
                        "archive-async",
                        "y",
                        "process-max",
                        Integer.toString(ARCHIVE_PROCESSES),
                        "spool-path",
                        sockets + "/pgbackrest");
        return commandSection("archive-push", push)
                + backup
                + commandSection("restore", Map.of("process-max", processes(host.cpus() / 2)));
    }

    /** The section of a command would override the operator's option, which is global. */
    private String commandSection(String command, Map<String, String> defaults) {
        Map<String, String> options = new TreeMap<>(defaults);
        options.keySet().removeAll(host.section().options().keySet());
        return "[global:%s]\n%s\n".formatted(command, lines(options));
    }

    private static String processes(int wanted) {
        return Integer.toString(Math.max(2, Math.min(wanted, MAX_PROCESSES)));
    }

    private String socketDirectory(ClusterNode node) {
        return host.settings(node)
                .get(Node.PARAMETERS + "unix_socket_directories")
                .split(",", 2)[0]
                .strip();
    }

    /**
     * The options in a text of {@link #text}. Those of a command begin with its name and a colon.
     */
    static Map<String, String> options(String config) {
        Map<String, String> options = new TreeMap<>();
        String command = "";
        for (String line : config.lines().toList()) {
            if (line.startsWith("[")) {
                command =
                        line.startsWith("[global:")
                                ? line.replaceAll("\\[global:|]", "") + ":"
                                : "";
            } else if (line.matches("[\\w-]+=.*")) {
                String[] parts = line.split("=", 2);
                options.put(command + parts[0], parts[1]);
            }
        }
        return options;
    }

    private void addTls(Map<String, String> global, String repositoryHost) {
        String own = host.member().map(ClusterNode::host).orElse(repositoryHost);
        String client =
                host.member().isPresent()
                        ? BackupCertificates.REPOSITORY
                        : BackupCertificates.MEMBER;
        // A host's own name often resolves to a loopback address. "*" means only IPv4, and "::"
        // both.
        String everywhere = host.ipv6() ? "::" : "*";
        global.put("tls-server-address", own.matches("[\\d.]+|.*:.*") ? own : everywhere);
        global.put("tls-server-port", Integer.toString(host.repository().port()));
        global.put("tls-server-auth", client + "=" + host.cluster().name());
        // Otherwise a backup would wait 30 minutes for a host that has lost its power.
        global.put("tcp-keep-alive-idle", "30");
        global.put("tcp-keep-alive-interval", "10");
        global.put("tcp-keep-alive-count", "3");
        addCertificates(global, "tls-server");
        host.member().ifPresent(any -> addRemote(global, "repo1-host", repositoryHost));
    }

    private void addServer(Map<String, String> stanza, String prefix, ClusterNode node) {
        ConfigFile settings = host.settings(node);
        stanza.put(prefix + "-path", settings.get("postgresql.data_dir").replaceFirst("/+$", ""));
        stanza.put(prefix + "-port", Integer.toString(node.ports().postgres()));
        stanza.put(prefix + "-user", settings.get("postgresql.authentication.superuser.username"));
        stanza.put(prefix + "-socket-path", socketDirectory(node));
        if (host.member().isEmpty()) {
            addRemote(stanza, prefix + "-host", node.host());
        }
    }

    private void addRemote(Map<String, String> options, String prefix, String address) {
        options.put(prefix, address);
        options.put(prefix + "-type", "tls");
        options.put(prefix + "-port", Integer.toString(host.repository().port()));
        options.put(prefix + "-config", host.path(BackupSection.CONFIG));
        addCertificates(options, prefix);
    }

    private void addCertificates(Map<String, String> options, String prefix) {
        options.put(prefix + "-ca-file", host.path("tls-ca.crt"));
        options.put(prefix + "-cert-file", host.path("tls.pem"));
        options.put(prefix + "-key-file", host.path("tls.pem"));
    }

    private static String lines(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(option -> !option.getValue().isEmpty())
                .map(option -> option.getKey() + "=" + option.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
