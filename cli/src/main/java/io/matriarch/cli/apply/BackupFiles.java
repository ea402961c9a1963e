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

/**
 * The files that a host needs for backups: pgBackRest's configuration, its certificates, and
 * systemd units. Pure.
 *
 * @param member empty for the repository host
 * @param cpus of the host
 * @param ipv6 the host has a global IPv6 address
 */
record BackupFiles(
        ClusterFiles source,
        BackupSection section,
        Optional<ClusterNode> member,
        int cpus,
        boolean ipv6) {
    private static final String HEADER = "# Generated from cluster.yml; make changes there.\n";

    /**
     * The sandbox keeps a client from writing anywhere else, such as to ~/.ssh. Each connection has
     * a process of its own, which a restart leaves alone, so that a running backup goes on. On
     * SIGTERM, the server would end them.
     */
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
            KillMode=process
            KillSignal=SIGKILL
            SuccessExitStatus=SIGKILL
            Nice=%4$d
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
            %s""";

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

    ClusterSpec cluster() {
        return source.cluster();
    }

    Repository repository() {
        return section.repository();
    }

    static String path(ClusterSpec cluster, String name) {
        return BackupSection.directory(cluster).resolve(name).toString();
    }

    String path(String name) {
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
                    HEADER
                            + SERVER.formatted(
                                    name,
                                    BackupSection.command(cluster()),
                                    writable,
                                    member.isPresent() ? 10 : 0));
        }
        if (accessesStorage()) {
            String title = "Back up the cluster %s if a backup is due".formatted(name);
            String command =
                    "%s backup-if-due --pgbackrest-config %s --hour %d"
                            .formatted(ctl, path(BackupSection.CONFIG), section.hour());
            String condition = member.map(this::onlyOnPrimary).orElse("");
            String state =
                    "RuntimeDirectory=matriarch-%s-backup\nRuntimeDirectoryPreserve=yes\n"
                            .formatted(name);
            files.put(
                    unit("backup.service"),
                    HEADER + JOB.formatted(title, condition, command, state));
            files.put(unit("backup.timer"), HEADER + TIMER.formatted(title, "*:0/5", "0"));
        }
        if (member.isPresent() && section.testDays() > 0) {
            String title = "Test a restore of the cluster %s if a test is due".formatted(name);
            String command = "%s restore %s --test --if-due".formatted(ctl, name);
            files.put(unit("restore-test.service"), HEADER + JOB.formatted(title, "", command, ""));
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

    ConfigFile settings(ClusterNode node) {
        return ConfigFile.of(source.of(node, ClusterDirectory.MEMBER_CONFIG));
    }

    String config() {
        return HEADER + new PgBackRestConfig(this).text();
    }
}
