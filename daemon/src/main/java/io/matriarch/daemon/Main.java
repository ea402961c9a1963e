package io.matriarch.daemon;

import io.matriarch.daemon.check.MachineCheck;
import io.matriarch.daemon.check.Validation;
import io.matriarch.daemon.generate.Generation;
import io.matriarch.daemon.logging.Logs;
import io.matriarch.daemon.wiring.DataDirectoryCandidates;
import io.matriarch.daemon.wiring.LocalFile;
import io.matriarch.daemon.wiring.MemberProcess;
import io.matriarch.daemon.wiring.Signals;
import io.matriarch.daemon.wiring.StartFailure;
import io.matriarch.daemon.wiring.WitnessProcess;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.DnsCache;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.postgres.lifecycle.StartupGuard;
import io.matriarch.postgres.server.DirectoryLock;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The daemon's command line. Exit codes: 0 ended in good order, 1 cannot start or go on, 2 wrong
 * use of the command line.
 */
@Command(
        name = "matriarch",
        description =
                "High availability and automatic failover for PostgreSQL. Runs one member of a"
                        + " cluster.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Versions.class,
        subcommands = {Main.Run.class, Main.Witness.class, Conformance.class})
public final class Main implements Callable<Integer> {
    @CommandLine.Mixin private Arguments arguments;

    /** {@code matriarch run FILE}. */
    @Command(
            name = "run",
            description = "Run one member in the foreground. This is the default command.",
            mixinStandardHelpOptions = true,
            versionProvider = Main.Versions.class)
    static final class Run implements Callable<Integer> {
        @CommandLine.Mixin private Arguments arguments;

        /** Here validating is about the file, whatever machine this is. */
        @Override
        public Integer call() {
            arguments.offline = true;
            return start(arguments);
        }
    }

    /** {@code matriarch witness FILE}. */
    @Command(
            name = "witness",
            description = "Run a witness: an embedded Raft voter without PostgreSQL.",
            mixinStandardHelpOptions = true,
            versionProvider = Main.Versions.class)
    static final class Witness implements Callable<Integer> {
        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description =
                        "Configuration file (YAML) with a raft section. If omitted, only"
                                + " environment variables are read.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() {
            return guarded(() -> Main.witness(file));
        }
    }

    /** Both versions that matter. */
    static final class Versions implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            // Scripts that call the daemon by Patroni's name compare the second word.
            if ("patroni".equals(System.getProperty("matriarch.name"))) {
                return new String[] {"patroni " + Product.PEER_VERSION};
            }
            return new String[] {
                "matriarch "
                        + Product.version()
                        + " (compatible with version "
                        + Product.PEER_VERSION
                        + " of Patroni)"
            };
        }
    }

    /** Ends the Java machine with the exit code. */
    public static void main(String[] arguments) {
        DnsCache.configure();
        int code = new CommandLine(new Main()).execute(arguments);
        Logs.drain();
        System.exit(code);
    }

    @Override
    public Integer call() {
        return start(arguments);
    }

    private static int start(Arguments given) {
        Optional<String> misuse = given.misuse();
        if (misuse.isPresent()) {
            System.err.println("matriarch: " + misuse.get());
            return 2;
        }
        return guarded(() -> member(given));
    }

    /** Something that runs until the process ends. */
    interface Running {
        int run() throws StartFailure;
    }

    private static int member(Arguments given) throws StartFailure {
        if (given.generate || given.generateSample) {
            return generate(given, DcsProviders.find(home()).plugIns());
        }
        if (given.validate || given.validateDynamic) {
            DcsProviders providers = DcsProviders.find(home());
            return given.format == Arguments.Format.json
                    ? validateForTools(given, providers)
                    : validate(given, providers);
        }
        DcsProviders providers;
        LocalFile local;
        Path dataDirectory;
        try {
            // Never closed: threads of a store's library may still load classes while they end.
            providers = DcsProviders.find(home());
            local = configuration(given, providers.plugIns());
            providers.keepOnly(local.config().dcs().name());
            dataDirectory = local.dataDirectory();
        } catch (RuntimeException | Error e) {
            guardWithoutConfiguration(given.file);
            throw e;
        }
        refuseRoot();
        Logs.neverWait();
        // Before the first file is touched, the log's included: another daemon may use them.
        DirectoryLock lock = lock(dataDirectory, local.config().name());
        try (lock) {
            StartupGuard guard = StartupGuard.arm(dataDirectory, programs());
            try (guard) {
                return run(local, providers);
            }
        }
    }

    /** The daemon cannot start, but a primary whose guardian was killed must still be fenced. */
    private static void guardWithoutConfiguration(Optional<Path> file) {
        for (Path directory : DataDirectoryCandidates.find(file, System.getenv())) {
            if (StartupGuard.isNeeded(directory)) {
                try {
                    // Root would leave a lock file that the real daemon cannot open.
                    refuseRoot();
                    DirectoryLock lock = lock(directory, "unknown");
                    try (lock) {
                        StartupGuard.arm(directory, programs()).close();
                    }
                } catch (StartFailure e) {
                    LoggerFactory.getLogger(Main.class)
                            .warn("not guarding \"{}\": {}", directory, e.getMessage());
                }
            }
        }
    }

    private static Optional<Path> programs() {
        return home().map(home -> home.resolve("bin"));
    }

    private static int generate(Arguments given, PlugIns plugIns) {
        Map<String, String> variables = System.getenv();
        Generation generation =
                new Generation(given.file, variables, ConfigLoader.environment(variables, plugIns));
        if (given.generate) {
            generation.ofServer(given.dsn, System.out);
        } else {
            generation.sample(System.out);
        }
        return 0;
    }

    /** A list comes out whatever the file is. */
    private static int validateForTools(Arguments given, DcsProviders providers) {
        try {
            return validate(given, providers);
        } catch (ConfigException e) {
            return told(given, ConfigCheck.unreadable(e), List.of());
        }
    }

    private static int validate(Arguments given, DcsProviders providers) {
        if (given.validateDynamic) {
            return told(given, ConfigLoader.checkDynamic(given.file.orElseThrow()), List.of());
        }
        ConfigCheck check = ConfigLoader.check(given.file, System.getenv(), providers.plugIns());
        List<Problem> further = new ArrayList<>();
        check.config()
                .map(config -> config.dcs().name())
                .flatMap(store -> plugIn(store, providers))
                .ifPresent(further::add);
        if (!given.offline) {
            further.addAll(MachineCheck.problems(check, !given.ignoreListenPort));
        }
        return told(given, check, further);
    }

    private static Optional<Problem> plugIn(String store, DcsProviders providers) {
        try {
            providers.mustBeComplete(store);
            return providers
                    .remark(store)
                    .map(odd -> new Problem(Problem.Grade.WARNING, store, odd, ""));
        } catch (ConfigException e) {
            return Optional.of(new Problem(Problem.Grade.ERROR, store, e.getMessage(), ""));
        }
    }

    private static int told(Arguments given, ConfigCheck check, List<Problem> machine) {
        return new Validation(
                        given.strict,
                        given.print,
                        given.sources,
                        given.format == Arguments.Format.json)
                .tell(check, machine, System.out, System.err);
    }

    /** If it cannot be used for several reasons, they are told at once. */
    private static LocalFile configuration(Arguments given, PlugIns plugIns) {
        try {
            return new LocalFile(given.file, System.getenv(), given.strict, plugIns);
        } catch (ConfigException e) {
            ConfigCheck check = ConfigLoader.check(given.file, System.getenv(), plugIns);
            long errors =
                    check.problems().stream().filter(p -> p.grade() == Problem.Grade.ERROR).count();
            if (errors < 2) {
                throw e;
            }
            new Validation(given.strict, false, false, false)
                    .tell(check, List.of(), System.out, System.err);
            throw new ConfigException("invalid configuration; correct the errors listed above", e);
        }
    }

    private static DirectoryLock lock(Path dataDirectory, String member) throws StartFailure {
        try {
            return DirectoryLock.take(dataDirectory, member);
        } catch (DirectoryLock.Occupied e) {
            throw new StartFailure(e.getMessage(), e);
        }
    }

    private static int witness(Optional<Path> file) throws StartFailure {
        Logs.neverWait();
        WitnessProcess process =
                new WitnessProcess(file, System.getenv(), DcsProviders.find(home()));
        Logs.apply(process.log());
        handleEnd(process::stop);
        return process.run();
    }

    static int guarded(Running running) {
        Logs.early();
        HostResolver.system().enableLogging();
        try {
            return running.run();
        } catch (ConfigException | DcsException.Misconfigured | StartFailure e) {
            LoggerFactory.getLogger(Main.class).debug("stack trace of the fatal error", e);
            return fatal(e.getMessage(), null);
        } catch (RuntimeException | Error e) {
            if (!Logs.isConfigured()) {
                throw e;
            }
            return fatal("unexpected error: " + ErrorText.of(e), e);
        }
    }

    /**
     * Logs why the process exits, and makes sure that standard error shows it exactly once.
     *
     * @param trace the exception whose stack trace is logged, or null
     */
    private static int fatal(String message, Throwable trace) {
        // Make room first: a full queue drops lines.
        Logs.drain();
        if (Logs.isConfigured()) {
            LoggerFactory.getLogger(Main.class).error(Logs.CRITICAL, oneLine(message), trace);
            if (!Logs.writesToFile()) {
                return 1;
            }
        }
        return sentence(message, System.err);
    }

    private static int run(LocalFile local, DcsProviders providers) throws StartFailure {
        Logs.apply(local.config().log());
        local.warnings().forEach(LoggerFactory.getLogger(Main.class)::warn);
        MemberProcess process = new MemberProcess(local, providers, programs());
        handleEnd(process::stop);
        if (Signals.handle("HUP", process::reload) == Signals.Result.IGNORED) {
            LoggerFactory.getLogger(Main.class)
                    .warn(
                            "SIGHUP has no effect, because the daemon was started with that signal ignored, as by nohup; use \"matriarchctl reload\" instead");
        }
        return process.run();
    }

    private static void handleEnd(Runnable stop) throws StartFailure {
        if (Signals.handle("TERM", stop) == Signals.Result.UNSUPPORTED
                || Signals.handle("INT", stop) == Signals.Result.UNSUPPORTED) {
            throw new StartFailure(
                    "this Java runtime cannot handle signals; use a runtime that includes the"
                            + " module jdk.unsupported");
        }
    }

    /** One line: what a store's library adds may be several. */
    static int sentence(String message, PrintStream to) {
        to.println("matriarch: " + oneLine(message));
        return 1;
    }

    private static String oneLine(String message) {
        return message.strip().replaceAll("\\s*\\R\\s*", " ");
    }

    /** The distribution keeps its stores beside its libraries. */
    static Optional<Path> home() {
        return Optional.ofNullable(System.getProperty("matriarch.home")).map(Path::of);
    }

    private static void refuseRoot() throws StartFailure {
        try {
            Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
            if (Integer.valueOf(0).equals(user)) {
                throw new StartFailure(
                        "the daemon must not run as root, because PostgreSQL does not allow it; run"
                                + " the daemon as the user that owns the data directory");
            }
        } catch (IOException e) {
            throw new StartFailure("could not determine the current user: " + ErrorText.of(e), e);
        }
    }
}
