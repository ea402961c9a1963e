package io.matriarch.cli.command;

import io.matriarch.cli.apply.ExistingServer;
import io.matriarch.cli.apply.TakeoverSettings;
import io.matriarch.cli.generate.ClusterCheck;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.MisplacedKeys;
import io.matriarch.cli.generate.NewClusterSettings;
import io.matriarch.cli.generate.PostgresPaths;
import io.matriarch.cli.generate.Section;
import io.matriarch.cli.generate.SettingsFile;
import io.matriarch.cli.generate.SshOptions;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.generate.Takeover;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster",
        description = {
            "Generate the configuration, passwords and TLS certificates of a new cluster.",
            "Writes a directory for each member, and a configuration for matriarchctl. Overwrites nothing, and contacts no host except with --from."
        })
final class GenerateClusterCommand extends CtlCommand {
    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Name of the cluster.")
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME=HOST[@SITE]",
            description =
                    "A member: its name, its IP address or host name, and optionally its site.")
    private List<String> members;

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description =
                    "Read the paths, parameters and access rules of the running PostgreSQL server on this member's host, over SSH. apply then takes that server over.")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--database",
            paramLabel = "NAME[=OWNER]",
            description =
                    "A database for an application, and its owner (default: the same name), who gets a random password. Can be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(
            names = "--witness",
            paramLabel = "NAME=HOST[@SITE]",
            description = "A Raft voter without PostgreSQL. Two members need one. Can be repeated.")
    private List<String> witnesses = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "DIR",
            description = "Directory to create (default: the name of the cluster).")
    private Path output;

    @Option(
            names = "--asynchronous",
            description =
                    "Use asynchronous replication. A failover can then lose the latest commits.")
    private boolean asynchronous;

    @Option(
            names = "--dcs",
            paramLabel = "FILE",
            description = "YAML file with one DCS section, such as etcd3 (default: embedded Raft).")
    private Optional<Path> dcsFile = Optional.empty();

    @Option(
            names = "--settings",
            paramLabel = "FILE",
            description = "YAML file to merge into each member's configuration.")
    private Optional<Path> settingsFile = Optional.empty();

    @Option(
            names = "--client-host",
            paramLabel = "HOST",
            description =
                    "Another name or address for the members' certificates, such as that of a load balancer. Can be repeated.")
    private List<String> clientHosts = new ArrayList<>();

    @Option(
            names = "--bin-dir",
            paramLabel = "DIR",
            description =
                    "PostgreSQL's programs on the members (default: the newest version on this host).")
    private Optional<Path> binDir = Optional.empty();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "PostgreSQL's data directory (default: /var/lib/postgresql/CLUSTER, or /var/lib/pgsql/CLUSTER with programs in /usr/pgsql-VERSION).")
    private Optional<Path> dataDir = Optional.empty();

    @Option(
            names = "--config-dir",
            paramLabel = "DIR",
            description = "Where the files are installed on the members (default: /etc/matriarch).")
    private Path configDir = Path.of("/etc/matriarch");

    @Option(
            names = "--postgres-port",
            paramLabel = "PORT",
            description = "Port of PostgreSQL (default: 5432).")
    private int postgresPort = ClusterNode.Ports.DEFAULT.postgres();

    @Option(
            names = "--rest-port",
            paramLabel = "PORT",
            description = "Port of the REST API (default: 8008).")
    private int restPort = ClusterNode.Ports.DEFAULT.rest();

    @Option(
            names = "--raft-port",
            paramLabel = "PORT",
            description = "Port of embedded Raft (default: 2222).")
    private int raftPort = ClusterNode.Ports.DEFAULT.raft();

    @Option(
            names = "--ssh-user",
            paramLabel = "USER",
            description = "The user as whom apply logs in to the hosts (default: that of ssh).")
    private Optional<String> sshUser = Optional.empty();

    @Mixin private BackupOptions backup;
    @Mixin private VirtualIpOptions virtualIp;
    @Mixin private CertificateValidity validity;

    @Override
    Verdict act() {
        SettingsFile dcs = read(dcsFile);
        SettingsFile settings = read(settingsFile);
        ClusterSpec cluster =
                cluster(dcs.values(), NewClusterSettings.of(settings.values(), this::warn));
        Places places = dcs.places().with(settings.places().byPath());
        UnaryOperator<String> placeOf = key -> places.byPath().getOrDefault(key, "");
        ClusterCheck.report(
                MisplacedKeys.withHints(ClusterCheck.problems(cluster, placeOf), cluster, placeOf),
                Set.of(Problem.Grade.ERROR),
                this::warn);
        if (cluster.usesRaft() && cluster.nodes().size() == 2) {
            throw new CtlError(
                    "With two Raft voters, the loss of either one stops all writes; add a third member or --witness NAME=HOST, or use --dcs");
        }
        Path path = output == null ? Path.of(name) : output;
        ClusterDirectory directory = validity.open(path, surroundings().clock());
        directory.create(cluster);
        Map<?, ?> postgresql = (Map<?, ?>) cluster.settings().get("postgresql");
        console()
                .line(
                        """
                Created the files of cluster "%s" in "%s". cluster.yml can go into git. Keep a copy of its subdirectory "secrets" in a safe place.
                  PostgreSQL programs:  %s
                  Data directory:       %s
                  Replication:          %s
                  Certificates expire:  %s
                """
                                .formatted(
                                        name,
                                        path,
                                        postgresql.get("bin_dir"),
                                        postgresql.get("data_dir"),
                                        StrictMode.describe(DynamicSettings.of(cluster)),
                                        directory.expiry()));
        if (from.isPresent()) {
            console()
                    .line(
                            "To see what changes on the server, and to take it over, run:\n  "
                                    + InstallSteps.apply(path));
            return Verdict.DONE;
        }
        console().line(InstallSteps.of(path, cluster.nodes()));
        console()
                .line(
                        "Then start each member with \"systemctl enable --now matriarch\", and check the cluster:");
        console().line("  " + InstallSteps.ctl(path) + " list");
        return Verdict.DONE;
    }

    private ClusterSpec cluster(Map<String, Object> dcs, Map<String, Object> written) {
        ClusterNode.Ports ports = new ClusterNode.Ports(postgresPort, restPort, raftPort);
        List<ClusterNode> nodes = new ArrayList<>();
        members.forEach(argument -> nodes.add(ClusterNode.parse(argument, false, ports)));
        witnesses.forEach(argument -> nodes.add(ClusterNode.parse(argument, true, ports)));
        if (dcsFile.isPresent() && dcs.size() != 1) {
            throw new CtlError(
                    "\"%s\" must have exactly one section, such as etcd3; use --settings for anything else"
                            .formatted(dcsFile.get()));
        }
        String section = dcs.keySet().stream().findFirst().orElse(ClusterSpec.RAFT);
        Map<String, Object> settings =
                DynamicConfig.patch(
                        DynamicConfig.patch(from.isEmpty() ? paths() : Map.of(), dcs), written);
        ClusterSpec cluster =
                new ClusterSpec(name, nodes, clientHosts, configDir, section, settings)
                        .withDefaults(!asynchronous)
                        .with(sections());
        return from.map(member -> withServer(cluster, member, written)).orElse(cluster);
    }

    /**
     * @param written the operator's settings, which win over the server's
     */
    private ClusterSpec withServer(ClusterSpec cluster, String name, Map<String, Object> written) {
        if (binDir.isPresent() || dataDir.isPresent()) {
            throw new CtlError(
                    "--from takes the paths from the server, so it cannot be combined with --bin-dir or --data-dir");
        }
        ClusterNode member =
                cluster.members().stream()
                        .filter(it -> it.name().equals(name))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new CtlError(
                                                "--from needs the name of a member, such as "
                                                        + cluster.members().getFirst().name()));
        ExistingServer server = ExistingServer.read(cluster, member, surroundings().nap());
        ClusterSpec result = new TakeoverSettings(server).applyTo(cluster, member).patched(written);
        if (!server.hasSuperuserPassword()
                || DynamicSettings.section(written, "postgresql.authentication.superuser")
                        .containsKey("password")) {
            return result;
        }
        String password = console().secret("Password of the role postgres, which the members need");
        return result.patched(
                Map.of(
                        "postgresql",
                        Map.of(
                                "authentication",
                                Map.of("superuser", Map.of("password", password)))));
    }

    private List<Section> sections() {
        List<Section> sections = new ArrayList<>();
        sshUser.ifPresent(user -> sections.add(new SshOptions(Map.of("user", user))));
        if (!databases.isEmpty()) {
            sections.add(
                    new Databases(
                            databases.stream().map(Databases.Database::parse).toList(),
                            Set.of(),
                            Set.of()));
        }
        from.map(Takeover::new).ifPresent(sections::add);
        backup.section().ifPresent(sections::add);
        virtualIp.section().ifPresent(sections::add);
        return sections;
    }

    private Map<String, Object> paths() {
        Path programs =
                binDir.or(PostgresPaths::installedBinDir)
                        .orElseThrow(
                                () ->
                                        new CtlError(
                                                "Could not find a PostgreSQL server on this host; name the members' programs, such as --bin-dir /usr/lib/postgresql/17/bin"));
        Path data = dataDir.orElse(PostgresPaths.dataDir(programs, name));
        if (!programs.isAbsolute() || !data.isAbsolute()) {
            throw new CtlError("--bin-dir and --data-dir must be absolute paths");
        }
        return Map.of(
                "postgresql", Map.of("bin_dir", programs.toString(), "data_dir", data.toString()));
    }

    private SettingsFile read(Optional<Path> file) {
        return file.map(path -> SettingsFile.read(path, this::warn))
                .orElse(new SettingsFile(Map.of(), new Places(Map.of(), "")));
    }
}
