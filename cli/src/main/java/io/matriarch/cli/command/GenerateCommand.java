package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.generate.AccountLine;
import io.matriarch.cli.generate.Comments;
import io.matriarch.cli.generate.GeneratedFile;
import io.matriarch.cli.generate.HaproxyFile;
import io.matriarch.cli.generate.KeepalivedFile;
import io.matriarch.cli.generate.NginxFile;
import io.matriarch.cli.generate.Part;
import io.matriarch.cli.generate.PgbouncerFile;
import io.matriarch.cli.generate.PgpoolFile;
import io.matriarch.cli.generate.PrimaryFollower;
import io.matriarch.cli.generate.Routing;
import io.matriarch.cli.generate.RoutingPorts;
import io.matriarch.cli.generate.SystemdUnit;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "generate",
        description =
                "Write the configuration of a program that leads clients to the primary and to"
                        + " standbys, or of the service.")
final class GenerateCommand extends CtlCommand {
    private static final RoutingPorts BALANCER = new RoutingPorts(5000, 5001);

    /** Clients of these have one port. */
    private static final RoutingPorts PGBOUNCER = new RoutingPorts(6432, 6433);

    private static final RoutingPorts PGPOOL = new RoutingPorts(9999, 10000);

    @Parameters(index = "0", paramLabel = "PROGRAM", description = Routing.WORDS)
    private String program;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster.")
    private String cluster;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write it there instead of to standard output.")
    private Path output;

    @Option(names = "--force", description = "Replace the file if it is there already.")
    private boolean force;

    @Option(
            names = "--offline",
            description =
                    "Ask nobody: the members are those of --members or ctl.members, each with its"
                            + " PostgreSQL on the same host.")
    private boolean offline;

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT[,PORT]",
            converter = RoutingPorts.Word.class,
            description =
                    "Where clients connect to (haproxy, nginx: 5000, and the next one for those that"
                            + " only read; pgbouncer: 6432; pgpool: 9999).")
    private RoutingPorts port;

    @Option(
            names = {"-U", "--user"},
            paramLabel = "NAME",
            description =
                    "systemd: whose PostgreSQL it is (postgres); pgbouncer: who looks up the"
                            + " passwords of other accounts; with --part accounts: whose line it is.")
    private String user;

    @Option(
            names = "--part",
            paramLabel = "config|callback|accounts",
            converter = Part.Word.class,
            description =
                    "callback: the script by which pgbouncer and nginx follow the primary;"
                            + " accounts: a line for pgbouncer's or pgpool's file of passwords, which is"
                            + " asked for.")
    private Part part = Part.CONFIG;

    @Option(
            names = "--direct",
            description = "pgbouncer: lead to the primary by the callback, without HAProxy.")
    private boolean direct;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "NAME",
            description = "keepalived: the member on whose host this runs.")
    private String member;

    @Option(
            names = "--address",
            paramLabel = "ADDRESS/BITS",
            description = "keepalived: the address that is to be where the primary is.")
    private String address;

    @Option(
            names = "--interface",
            paramLabel = "NAME",
            description = "keepalived: the network interface that gets it (eth0).")
    private String device = "eth0";

    @Spec private CommandSpec spec;

    @Override
    Verdict act() {
        Routing routing =
                Routing.named(program)
                        .orElseThrow(
                                () ->
                                        wrong(
                                                "Nothing can be generated for "
                                                        + Comments.word(program)
                                                        + ", only for "
                                                        + Routing.WORDS.replace("|", ", ")));
        routing.objection(
                        spec.commandLine().getParseResult().matchedOptions().stream()
                                .map(option -> option.longestName())
                                .toList())
                .ifPresent(
                        objection -> {
                            throw wrong(objection);
                        });
        String text =
                switch (part) {
                    case CONFIG -> config(routing);
                    case CALLBACK -> callback(routing);
                    case ACCOUNTS -> account(routing);
                };
        if (output == null) {
            console().line(text.stripTrailing());
        } else {
            new GeneratedFile(output, part.mode()).write(text, force);
        }
        return Verdict.DONE;
    }

    private ParameterException wrong(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }

    private String config(Routing routing) {
        return switch (routing) {
            case HAPROXY -> {
                Routed all = routed();
                RoutingPorts ports = ports(BALANCER);
                yield new HaproxyFile(all.cluster(), all.members(), ports.writes(), ports.reads())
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
                                    direct)
                            .text();
            case PGPOOL -> {
                if (user != null) {
                    throw wrong("--user means something to pgpool only with --part accounts");
                }
                yield new PgpoolFile(name(), ports(PGPOOL).writes()).text();
            }
            case KEEPALIVED -> keepalived();
            case SYSTEMD -> unit();
        };
    }

    private String callback(Routing routing) {
        PrimaryFollower follower =
                switch (routing) {
                    case PGBOUNCER -> PrimaryFollower.PGBOUNCER;
                    case NGINX -> PrimaryFollower.NGINX;
                    default -> throw without(routing, "callback: HAProxy leads it to the primary");
                };
        Routed all = routed();
        return follower.script(all.cluster(), all.members(), ports(PGBOUNCER).writes());
    }

    private String account(Routing routing) {
        if (routing == Routing.NGINX) {
            throw without(routing, "accounts: it passes connections on as they are");
        }
        if (user == null) {
            throw wrong("Say whose line it is: --user NAME");
        }
        String password = console().secret("Password");
        return (routing == Routing.PGBOUNCER
                        ? AccountLine.ofPgbouncer(user, password)
                        : AccountLine.ofPgpool(user, password))
                + "\n";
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
                    "Say which address is to be where the primary is: --address 192.168.1.100/24");
        }
        Routed all = routed();
        List<String> names = all.members().stream().map(RoutedMember::name).toList();
        if (member == null || !names.contains(member)) {
            throw wrong(
                    "Say on whose host keepalived runs: --member NAME, one of "
                            + String.join(", ", names));
        }
        RoutedMember here = all.members().get(names.indexOf(member));
        List<RoutedMember> others = new ArrayList<>(all.members());
        others.remove(here);
        return new KeepalivedFile(all.cluster(), here, others, address, device).text();
    }

    /** The launcher says where the distribution is; else it is where the manual puts it. */
    private String unit() {
        return new SystemdUnit(
                        System.getProperty("matriarch.home", "/opt/matriarch") + "/bin/matriarch",
                        surroundings()
                                .sessions()
                                .file(options())
                                .map(file -> file.toAbsolutePath().normalize().toString())
                                .orElse("/etc/matriarch/matriarch.yml"),
                        Optional.ofNullable(user).orElse("postgres"))
                .text();
    }

    /** For programs that ask HAProxy's ports or a script: no member is asked. */
    private String name() {
        try (CtlSession session = open(Optional.ofNullable(cluster))) {
            return session.cluster();
        }
    }

    private record Routed(String cluster, List<RoutedMember> members) {}

    private Routed routed() {
        try (CtlSession session = open(Optional.ofNullable(cluster))) {
            if (offline) {
                return new Routed(session.cluster(), surroundings().sessions().named(options()));
            }
            List<RoutedMember> members = new ArrayList<>();
            List<String> unknown = new ArrayList<>();
            session.current()
                    .view()
                    .members()
                    .values()
                    .forEach(
                            each ->
                                    RoutedMember.of(each)
                                            .ifPresentOrElse(
                                                    members::add, () -> unknown.add(each.name())));
            if (members.isEmpty()) {
                throw new CtlError(
                        "No member of "
                                + session.cluster()
                                + " has said where it is; start them, or take those of the"
                                + " configuration by --offline");
            }
            if (!unknown.isEmpty()) {
                console()
                        .errorLine(
                                "Left out, because they have not said where they are: "
                                        + String.join(", ", unknown)
                                        + ". Do this again when they run.");
            }
            return new Routed(session.cluster(), members);
        }
    }
}
