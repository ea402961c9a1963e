package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupCertificates;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.Repository;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The files that a host needs for backups: pgBackRest's configuration, its certificates, and
 * systemd units. Pure.
 *
 * @param member empty for the repository host
 */
record BackupFiles(ClusterFiles source, BackupSection section, Optional<ClusterNode> member) {
    private static final String HEADER = "# Generated from cluster.yml; make changes there.\n";

    /** The sandbox keeps a client from writing anywhere else, such as to ~/.ssh. */
    private static final String SERVER =
            """
            [Unit]
            Description=pgBackRest's TLS server for the cluster %s
            Wants=network-online.target
            After=network-online.target
            StartLimitIntervalSec=0
            RequiresMountsFor=%3$s
            [Service]
            User=postgres
            ExecStart=/usr/bin/env %s server
            Restart=always
            RestartSec=5
            NoNewPrivileges=yes
            ProtectSystem=strict
            ProtectHome=read-only
            ReadWritePaths=/tmp %3$s
            [Install]
            WantedBy=multi-user.target
            """;

    private static final String JOB =
            """
            [Unit]
            Description=%s
            %s[Service]
            Type=oneshot
            User=postgres
            Nice=10
            SyslogIdentifier=matriarchctl
            ExecStart=/usr/bin/env matriarchctl -c %s
            """;

    private static final String TIMER =
            """
            [Unit]
            Description=%s
            [Timer]
            OnCalendar=%s
            RandomizedDelaySec=%s
            [Install]
            WantedBy=timers.target
            """;

    private ClusterSpec cluster() {
        return source.cluster();
    }

    private Repository repository() {
        return section.repository();
    }

    static String path(ClusterSpec cluster, String name) {
        return BackupSection.directory(cluster).resolve(name).toString();
    }

    private String path(String name) {
        return path(cluster(), name);
    }

    private String unit(String name) {
        return "/etc/systemd/system/matriarch-%s-%s".formatted(cluster().name(), name);
    }

    /** pgBackRest takes a backup only on a host that accesses the storage itself. */
    boolean accessesStorage() {
        return member.isEmpty() || repository().host().isEmpty();
    }

    /** The contents by their absolute paths. */
    Map<String, String> all() {
        Map<String, String> files = new TreeMap<>(Map.of(path(BackupSection.CONFIG), config()));
        String name = cluster().name();
        String ctl = cluster().configDir().resolve(ClusterDirectory.MEMBER_CONFIG).toString();
        if (member.isEmpty()) {
            ctl = path(ClusterDirectory.CTL_CONFIG);
            files.put(ctl, HEADER + ctlConfig());
            files.put(path("cluster-ca.crt"), source.signer());
        }
        if (repository().host().isPresent()) {
            String writable = repository().directory().filter(any -> member.isEmpty()).orElse("");
            files.put(path("tls-ca.crt"), BackupCertificates.ca(source));
            files.put(path("tls.pem"), BackupCertificates.of(source, member));
            files.put(
                    unit("pgbackrest.service"),
                    HEADER + SERVER.formatted(name, BackupSection.command(cluster()), writable));
        }
        if (accessesStorage()) {
            String title = "Back up the cluster %s if a backup is due".formatted(name);
            String command =
                    "%s backup-if-due --pgbackrest-config %s --hour %d"
                            .formatted(ctl, path(BackupSection.CONFIG), section.hour());
            String condition = member.map(this::onlyOnPrimary).orElse("");
            files.put(unit("backup.service"), HEADER + JOB.formatted(title, condition, command));
            files.put(unit("backup.timer"), HEADER + TIMER.formatted(title, "*:0/5", "0"));
        }
        if (member.isPresent() && section.testDays() > 0) {
            String title = "Test a restore of the cluster %s if a test is due".formatted(name);
            String command = "%s restore %s --test --if-due".formatted(ctl, name);
            files.put(unit("restore-test.service"), HEADER + JOB.formatted(title, "", command));
            files.put(
                    unit("restore-test.timer"), HEADER + TIMER.formatted(title, "hourly", "30min"));
        }
        return files;
    }

    private String onlyOnPrimary(ClusterNode node) {
        return "ConditionPathExists=%s/postmaster.pid\nConditionPathExists=!%<s/standby.signal\n"
                .formatted(settings(node).get("postgresql.data_dir").replace("%", "%%"));
    }

    /** Enough to read the members' status. It has no credentials. */
    private String ctlConfig() {
        List<String> members = settings(cluster().members().get(0)).list("ctl.members");
        Map<String, Object> ctl = Map.of("cacert", path("cluster-ca.crt"), "members", members);
        return ClusterConfigs.text(Map.of("scope", cluster().name(), "ctl", ctl));
    }

    private ConfigFile settings(ClusterNode node) {
        return ConfigFile.of(source.of(node, ClusterDirectory.MEMBER_CONFIG));
    }

    String config() {
        Map<String, String> global =
                new TreeMap<>(Map.of("compress-type", "zst", "log-level-file", "off"));
        if (accessesStorage()) {
            global.putAll(repository().options());
            global.put("repo1-retention-full-type", "time");
            global.put("repo1-retention-full", Integer.toString(section.keepDays()));
            global.put("repo1-bundle", "y");
            global.put("start-fast", "y");
            // After a failover, the former primary can still write to its unfinished backup.
            global.put("resume", "n");
        }
        repository().host().ifPresent(host -> addTls(global, host));
        global.putAll(section.options());
        Map<String, String> stanza = new TreeMap<>();
        List<ClusterNode> servers = member.map(List::of).orElse(cluster().members());
        for (ClusterNode node : servers) {
            addServer(stanza, "pg" + (servers.indexOf(node) + 1), node);
        }
        return HEADER
                + "# Repository: %s\n[global]\n%s\n[global:backup]\nlog-level-console=info\n\n[%s]\n%s"
                        .formatted(repository(), lines(global), cluster().name(), lines(stanza));
    }

    private void addTls(Map<String, String> global, String repositoryHost) {
        String own = member.map(ClusterNode::host).orElse(repositoryHost);
        String client =
                member.isPresent() ? BackupCertificates.REPOSITORY : BackupCertificates.MEMBER;
        // A host's own name often resolves to a loopback address.
        global.put("tls-server-address", own.matches("[\\d.]+|.*:.*") ? own : "*");
        global.put("tls-server-port", Integer.toString(repository().port()));
        global.put("tls-server-auth", client + "=" + cluster().name());
        // Otherwise a backup would wait 30 minutes for a host that has lost its power.
        global.put("tcp-keep-alive-idle", "30");
        global.put("tcp-keep-alive-interval", "10");
        global.put("tcp-keep-alive-count", "3");
        addCertificates(global, "tls-server");
        member.ifPresent(any -> addRemote(global, "repo1-host", repositoryHost));
    }

    private void addServer(Map<String, String> stanza, String prefix, ClusterNode node) {
        ConfigFile settings = settings(node);
        stanza.put(prefix + "-path", settings.get("postgresql.data_dir").replaceFirst("/+$", ""));
        stanza.put(prefix + "-port", Integer.toString(node.ports().postgres()));
        stanza.put(prefix + "-user", settings.get("postgresql.authentication.superuser.username"));
        stanza.put(
                prefix + "-socket-path",
                settings.get(Node.PARAMETERS + "unix_socket_directories").split(",", 2)[0].strip());
        if (member.isEmpty()) {
            addRemote(stanza, prefix + "-host", node.host());
        }
    }

    private void addRemote(Map<String, String> options, String prefix, String host) {
        options.put(prefix, host);
        options.put(prefix + "-type", "tls");
        options.put(prefix + "-port", Integer.toString(repository().port()));
        options.put(prefix + "-config", path(BackupSection.CONFIG));
        addCertificates(options, prefix);
    }

    private void addCertificates(Map<String, String> options, String prefix) {
        options.put(prefix + "-ca-file", path("tls-ca.crt"));
        options.put(prefix + "-cert-file", path("tls.pem"));
        options.put(prefix + "-key-file", path("tls.pem"));
    }

    private static String lines(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(option -> !option.getValue().isEmpty())
                .map(option -> option.getKey() + "=" + option.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
