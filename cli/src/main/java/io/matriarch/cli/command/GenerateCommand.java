package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.flow.StoredSecret;
import io.matriarch.cli.generate.AccountLine;
import io.matriarch.cli.generate.Comments;
import io.matriarch.cli.generate.FormerUnit;
import io.matriarch.cli.generate.GeneratedFile;
import io.matriarch.cli.generate.HaproxyFile;
import io.matriarch.cli.generate.KeepalivedFile;
import io.matriarch.cli.generate.NginxFile;
import io.matriarch.cli.generate.Part;
import io.matriarch.cli.generate.PgbouncerFile;
import io.matriarch.cli.generate.PgpoolFile;
import io.matriarch.cli.generate.PoolerCertificate;
import io.matriarch.cli.generate.PoolerPasswordFile;
import io.matriarch.cli.generate.PrimaryFollower;
import io.matriarch.cli.generate.Routing;
import io.matriarch.cli.generate.RoutingPorts;
import io.matriarch.cli.generate.SystemdUnit;
import io.matriarch.cli.terminal.Suggestion;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "generate",
        description =
                "Generate the configuration of a new cluster, a load balancer, a connection pooler or a"
                        + " virtual IP address, or a systemd unit.")
final class GenerateCommand extends CtlCommand {
    static final List<Class<? extends CtlCommand>> SUBCOMMANDS =
            List.of(
                    GenerateClusterCommand.class,
                    GenerateFilesCommand.class,
                    GenerateMemberCommand.class,
                    GenerateCertificatesCommand.class,
                    GenerateDirectoryCommand.class);

    private static final RoutingPorts BALANCER = new RoutingPorts(5000, 5001);

    /** Clients of these have one port. */
    private static final RoutingPorts PGBOUNCER = new RoutingPorts(6432, 6433);

    private static final RoutingPorts PGPOOL = new RoutingPorts(9999, 10000);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PROGRAM",
            description = "One of haproxy, pgbouncer, keepalived, nginx, pgpool or systemd.")
    private String program;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster (default: the configured scope).")
    private String cluster;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write to this file instead of standard output.")
    private Path output;

    @Option(names = "--force", description = "Overwrite the output file if it exists.")
    private boolean force;

    @Option(
            names = "--offline",
            description =
                    "Do not contact the cluster. Take the members from --members or"
                            + " ctl.members, and assume that PostgreSQL runs on the same hosts.")
    private boolean offline;

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT[,PORT]",
            converter = RoutingPorts.Word.class,
            description =
                    "Port for clients (default: 5000 for haproxy and nginx, 6432 for"
                            + " pgbouncer, 9999 for pgpool). For haproxy and nginx, the second"
                            + " port is for read-only clients (default: the first port plus 1).")
    private RoutingPorts port;

    @Option(
            names = {"-U", "--user"},
            paramLabel = "NAME",
            description =
                    "For systemd, the user that runs the daemon (default: postgres)."
                            + " For pgbouncer, the auth_user. With --part accounts or secrets, the user"
                            + " whose entry to generate.")
    private String user;

    @Option(
            names = "--part",
            paramLabel = "config|callback|accounts|secrets",
            converter = Part.Word.class,
            description =
                    "What to generate: the configuration file (config, the default),"
                            + " the script that points pgbouncer or nginx at the primary"
                            + " (callback), or an entry for the password file of pgbouncer or"
                            + " pgpool (accounts; prompts for the password and writes it in clear text). For pgbouncer, secrets writes the entry with the SCRAM secret from pg_authid instead; it connects to the leader as a superuser, with PGUSER and PGPASSWORD.")
    private Part part = Part.CONFIG;

    @Option(
            names = "--direct",
            description =
                    "For pgbouncer: connect to the primary without HAProxy. Needs the"
                            + " callback script.")
    private boolean direct;

    @Option(
            names = "--fast-checks",
            description = "For haproxy: look for the primary every 200 ms instead of every second.")
    private boolean fastChecks;

    @Option(
            names = "--admin-user",
            paramLabel = "NAME",
            description =
                    "For pgbouncer: let the daemons pause it as this user (poolers.username).")
    private String adminUser;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "NAME",
            description = "For keepalived: the member on whose host the file will be used.")
    private String member;

    @Option(
            names = "--address",
            paramLabel = "ADDRESS/BITS",
            description = "For keepalived: the virtual IP address and its prefix length.")
    private String address;

    @Option(
            names = "--interface",
            paramLabel = "NAME",
            description =
                    "For keepalived: the network interface for the virtual IP address"
                            + " (default: eth0).")
    private String device = "eth0";

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description =
                    "For systemd: keep the user, environment, limits and dependencies of this unit, such as Patroni's.")
    private Optional<Path> formerUnit = Optional.empty();

    @Mixin private PoolerTlsOptions tls;

    @Mixin private CaFileOption ca;

    @Spec private CommandSpec spec;

    @Override
    Verdict act() {
        if (program == null) {
            throw wrong("Missing argument 'PROGRAM'.");
        }
        Routing routing = Routing.named(program).orElseThrow(this::unknownProgram);
        routing.objection(
                        spec.commandLine().getParseResult().matchedOptions().stream()
                                .map(option -> option.longestName())
                                .toList())
                .ifPresent(
                        objection -> {
                            throw wrong(objection);
                        });
        tls.check(part, spec.commandLine());
        ca.check(routing, part, tls.isDeclined(), spec.commandLine());
        String text =
                switch (part) {
                    case CONFIG -> config(routing);
                    case CALLBACK -> callback(routing);
                    case ACCOUNTS -> account(routing);
                    case SECRETS -> secret(routing);
                };
        if (part.hasPassword() && (output == null || force)) {
            Optional.ofNullable(output)
                    .or(console()::outputPath)
                    .ifPresent(file -> new PoolerPasswordFile(file).restrict());
        }
        if (output == null) {
            console().line(text.stripTrailing());
        } else {
            new GeneratedFile(output, part.mode()).write(text, force);
        }
        return Verdict.DONE;
    }

    private ParameterException unknownProgram() {
        List<String> subcommands = SUBCOMMANDS.stream().map(RootCommand::name).toList();
        if (subcommands.contains(program)) {
            return wrong("Put the options after \"generate " + program + "\"");
        }
        List<String> known = new ArrayList<>(List.of(Routing.WORDS.split("\\|")));
        known.addAll(subcommands);
        return wrong(
                "Cannot generate a configuration for "
                        + Comments.word(program)
                        + "; choose one of "
                        + String.join(", ", known)
                        + Suggestion.of(program, known).map(hint -> "." + hint).orElse(""));
    }

    private ParameterException wrong(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }

    private String config(Routing routing) {
        return switch (routing) {
            case HAPROXY -> {
                RoutedCluster all = routed();
                RoutingPorts ports = ports(BALANCER);
                yield new HaproxyFile(
                                all.name(),
                                all.members(),
                                ports.writes(),
                                ports.reads(),
                                fastChecks,
                                caFile(all))
                        .text();
            }
            case NGINX -> {
                RoutingPorts ports = ports(BALANCER);
                yield new NginxFile(name(), ports.writes(), ports.reads()).text();
            }
            case PGBOUNCER ->
                    new PgbouncerFile(
                                    name(),
                                    ports(PGBOUNCER).writes(),
                                    Optional.ofNullable(user),
                                    direct,
                                    Optional.ofNullable(adminUser),
                                    certificate(routing),
                                    serverCa())
                            .text();
            case PGPOOL -> pgpool();
            case KEEPALIVED -> keepalived();
            case SYSTEMD -> unit();
        };
    }

    private Optional<PoolerCertificate> certificate(Routing pooler) {
        return tls.certificate(pooler, clusterConfig());
    }

    private Optional<String> serverCa() {
        return ca.serverCa(clusterConfig(), surroundings().sessions().file(options()));
    }

    /** Empty if the configuration is that of another cluster. */
    private Map<String, Object> clusterConfig() {
        try {
            Map<String, Object> config =
                    ConfigLoader.document(
                            surroundings().sessions().file(options()),
                            surroundings().environment());
            Object scope = config.get("scope");
            return scope == null || scope.toString().equals(name()) ? config : Map.of();
        } catch (ConfigException e) {
            // There is none. An invalid one was refused when the cluster's name was read.
            return Map.of();
        }
    }

    private String callback(Routing routing) {
        PrimaryFollower follower =
                switch (routing) {
                    case PGBOUNCER -> PrimaryFollower.PGBOUNCER;
                    case NGINX -> PrimaryFollower.NGINX;
                    default ->
                            throw without(
                                    routing,
                                    "callback script: it connects to the primary through HAProxy");
                };
        RoutedCluster all = routed();
        return follower.script(all.name(), all.members(), ports(PGBOUNCER).writes(), caFile(all));
    }

    private Optional<String> caFile(RoutedCluster all) {
        return ca.caFile(
                all.members(),
                surroundings().sessions().ctl(options(), Optional.ofNullable(cluster)));
    }

    private String pgpool() {
        if (user != null) {
            throw wrong("--user applies to pgpool only with --part accounts");
        }
        Optional<PoolerCertificate> certificate = certificate(Routing.PGPOOL);
        Optional<String> serverCa = certificate.flatMap(any -> serverCa());
        PgpoolFile file = new PgpoolFile(name(), ports(PGPOOL).writes(), certificate, serverCa);
        file.writeRules(Optional.ofNullable(output), force)
                .ifPresent(
                        rules ->
                                console()
                                        .errorLine(
                                                "Wrote "
                                                        + rules
                                                        + ". Always install it together with "
                                                        + output
                                                        + "."));
        return file.text();
    }

    private String account(Routing routing) {
        if (routing == Routing.NGINX) {
            throw without(
                    routing, "password file: it forwards connections without authenticating them");
        }
        if (user == null) {
            throw wrong("--part accounts requires --user NAME");
        }
        String password = console().secret("Password");
        if (routing == Routing.PGBOUNCER) {
            console()
                    .errorLine(
                            "Warning: this entry has the password in clear text. Use --part secrets instead, unless the user is PgBouncer's auth_user.");
        }
        return (routing == Routing.PGBOUNCER
                        ? AccountLine.ofPgbouncer(user, password)
                        : AccountLine.ofPgpool(user, password))
                + "\n";
    }

    private String secret(Routing routing) {
        if (routing != Routing.PGBOUNCER) {
            throw wrong("--part secrets applies only to pgbouncer");
        }
        if (user == null || offline) {
            throw wrong("--part secrets requires --user NAME, and cannot be used with --offline");
        }
        try (CtlSession session = open(Optional.ofNullable(cluster))) {
            String secret = StoredSecret.read(surroundings(), session.current().view(), user);
            return AccountLine.ofPgbouncer(user, secret) + "\n";
        }
    }

    private ParameterException without(Routing routing, String what) {
        return wrong(routing.word() + " has no " + what);
    }

    private RoutingPorts ports(RoutingPorts usual) {
        return Optional.ofNullable(port).orElse(usual);
    }

    private String keepalived() {
        if (address == null) {
            throw wrong(
                    "keepalived requires the virtual IP address, for example --address"
                            + " 192.168.1.100/24");
        }
        RoutedCluster all = routed();
        RoutedMember here =
                all.member(member)
                        .orElseThrow(
                                () ->
                                        wrong(
                                                "keepalived requires --member with the name of the member on its host, one of "
                                                        + all.memberNames()));
        return new KeepalivedFile(all.name(), here, all.without(here), address, device, caFile(all))
                .text();
    }

    /** The launcher says where the distribution is; else it is where the manual puts it. */
    private String unit() {
        Optional<Path> file = surroundings().sessions().file(options());
        return new SystemdUnit(
                        System.getProperty("matriarch.home", "/opt/matriarch") + "/bin/matriarch",
                        file.map(path -> path.toAbsolutePath().normalize().toString())
                                .orElse("/etc/matriarch/matriarch.yml"),
                        memberConfig(file),
                        Optional.ofNullable(user))
                .text(formerUnit.map(FormerUnit::read).orElse(FormerUnit.NONE));
    }

    /** A script may generate the unit before it has written the member's configuration. */
    private Map<String, Object> memberConfig(Optional<Path> file) {
        try {
            return ConfigLoader.document(file, surroundings().environment());
        } catch (ConfigException e) {
            console()
                    .errorLine(
                            "Warning: RequiresMountsFor lists only the default directories: "
                                    + e.getMessage());
            return Map.of();
        }
    }

    /** For programs that ask HAProxy's ports or a script: no member is asked. */
    private String name() {
        try (CtlSession session = open(Optional.ofNullable(cluster))) {
            return session.cluster();
        }
    }

    private RoutedCluster routed() {
        try (CtlSession session = open(Optional.ofNullable(cluster))) {
            return offline
                    ? new RoutedCluster(
                            session.cluster(), surroundings().sessions().named(options()))
                    : RoutedCluster.published(session, console());
        }
    }
}
