package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.InsecureDcsSetting;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.clone.CopyTarget;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.InitialAuthRules;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.lifecycle.Starter;
import io.matriarch.postgres.lifecycle.Stopper;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.CopySource;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.ExternalDirectories;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import io.matriarch.postgres.server.TemporaryFile;
import io.matriarch.postgres.server.UnfinishedCopy;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a new cluster: initdb or the custom method, first start, roles, post_bootstrap. */
public final class Bootstrapper {
    private static final Logger log = LoggerFactory.getLogger(Bootstrapper.class);
    private static final Duration LIMIT = Duration.ofDays(7);
    private static final Duration FIRST_START = Duration.ofMinutes(10);
    private static final int CONNECT_ATTEMPTS = 5;
    private static final Pattern INITDB_ERROR = Pattern.compile("(initdb: error|FATAL): .*");
    private static final String SCRAM = "scram-sha-256";

    private final Supplier<Installation> installation;
    private final ServerLifecycle lifecycle;
    private final MemberFiles memberFiles;
    private final ConfigFiles files;
    private final Starter starter;
    private final Stopper stopper;
    private final CustomBootstrap custom;
    private final Executor threads;

    /**
     * @param threads for what is measured beside a restore
     */
    public Bootstrapper(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            MemberFiles memberFiles,
            ConfigFiles files,
            Starter starter,
            Stopper stopper,
            Executor threads) {
        this.installation = installation;
        this.lifecycle = lifecycle;
        this.memberFiles = memberFiles;
        this.files = files;
        this.starter = starter;
        this.stopper = stopper;
        this.custom = new CustomBootstrap(installation, tracker, lifecycle, memberFiles, files);
        this.threads = threads;
    }

    /** On failure nothing runs and what was made has been renamed to {@code .failed}. */
    public ActionResult bootstrap(Cancellation cancellation) {
        ActionResult result = attempt(cancellation);
        if (result instanceof ActionResult.Failed failed) {
            lifecycle.reportProblem(failed.reason());
            new BootstrapErrorFile(installation.get()).write(failed.reason());
        }
        return result;
    }

    /** Reports the error of the previous daemon's bootstrap, until PostgreSQL is started. */
    public void reportPreviousFailure() {
        new BootstrapErrorFile(installation.get())
                .take()
                .filter(error -> memberFiles.unfinished().vacant())
                .ifPresent(lifecycle::reportProblem);
    }

    private ActionResult attempt(Cancellation cancellation) {
        Optional<BootstrapConfig> config = installation.get().bootstrap();
        if (config.isEmpty()) {
            return new ActionResult.Failed(
                    "cannot bootstrap a cluster: the configuration file has no bootstrap section");
        }
        Optional<String> refusal = RestoreSettings.refusal(config.get()).or(this::refusal);
        if (refusal.isPresent()) {
            return new ActionResult.Failed(refusal.get());
        }
        try {
            memberFiles.unfinished().begin(UnfinishedCopy.Work.BOOTSTRAP);
            memberFiles.unfinished().clear();
            create(config.get(), cancellation);
            // There is no previous file to keep, and that of initdb may trust local users.
            List<String> invalid =
                    files.invalidRules(Optional.empty(), installation.get().configured());
            if (!invalid.isEmpty()) {
                throw new BootstrapFailure(String.join("; ", invalid));
            }
            ActionResult started =
                    starter.start(Role.PRIMARY, Recovery.NONE, FIRST_START, cancellation);
            if (!started.succeeded()) {
                return undo(started);
            }
            if (config.get().custom()) {
                // Its accounts are there. Whom else the backup admits is not asked.
                postBootstrap(config.get(), cancellation);
            } else {
                afterFirstStart(config.get(), cancellation);
            }
            memberFiles.unfinished().finished();
            return new ActionResult.Succeeded();
        } catch (IOException | SQLException | BootstrapFailure | IllegalArgumentException e) {
            return undo(new ActionResult.Failed(ErrorText.of(e)));
        }
    }

    private Optional<String> refusal() {
        Optional<String> root = Starter.rootRefusal(installation.get());
        if (root.isPresent()) {
            return root;
        }
        Optional<String> placeholder =
                PlaceholderPasswords.refusal(
                        installation.get().effective().local(), installation.get().configured());
        if (placeholder.isPresent()) {
            return placeholder;
        }
        Optional<InsecureDcsSetting> insecure =
                InsecureDcsSetting.of(installation.get().effective().local().dcs());
        if (insecure.isPresent()) {
            return Optional.of("cannot bootstrap a cluster: " + insecure.get().text());
        }
        if (!memberFiles.unfinished().vacant()) {
            return Optional.of(
                    "cannot bootstrap a cluster: data directory "
                            + installation.get().dataPath()
                            + " is not empty");
        }
        try {
            Commands.Result version = installation.get().runTool("postgres", List.of("--version"));
            OptionalInt major = DataDirectory.majorIn(version.output());
            if (major.isEmpty()) {
                return Optional.of(
                        "could not determine the PostgreSQL version: " + version.lastLine());
            }
            return DataDirectory.supported(major.getAsInt())
                    ? Optional.empty()
                    : Optional.of(DataDirectory.unsupported(major.getAsInt()));
        } catch (IOException e) {
            return Optional.of("could not run postgres: " + ErrorText.of(e));
        }
    }

    private void create(BootstrapConfig config, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        ExternalDirectories external = memberFiles.unfinished().external();
        if (config.custom()) {
            lifecycle.report(ServerLifecycle.Event.CUSTOM_BOOTSTRAP_BEGUN);
            external.emptyFormer();
            Commands.Result result =
                    new CopyTarget(installation, memberFiles, "a backup", cancellation, threads)
                            .run(
                                    config.method(),
                                    custom.words(config),
                                    new CopySource(installation.get().config(), Map.of()));
            check(result, MemberState.CUSTOM_BOOTSTRAP_FAILED, cancellation);
            external.restoreWalLink();
            custom.complete(config, cancellation);
        } else {
            lifecycle.report(ServerLifecycle.Event.INITDB_BEGUN);
            List<String> options = external.withWalDirectory(config.initdb());
            external.makeEmpty(options, List.of());
            check(initdb(options, cancellation), MemberState.INITDB_FAILED, cancellation);
            InitialAuthRules.write(installation.get(), config);
            files.existing().appendHba(config.pgHba());
        }
    }

    private void check(Commands.Result result, MemberState failure, Cancellation cancellation)
            throws BootstrapFailure {
        if (cancellation.cancelled()) {
            throw new BootstrapFailure("the bootstrap was cancelled");
        }
        if (!result.ok()) {
            log.error("{}", result.output().strip());
            lifecycle.report(ServerLifecycle.Event.BOOTSTRAP_PROGRAM_FAILED);
            throw new BootstrapFailure(failure.text() + ": " + error(result));
        }
        if (!result.output().isBlank()) {
            log.info("{}", result.output().strip());
        }
    }

    /** After its error, initdb says what it removes. */
    private static String error(Commands.Result result) {
        return result.output()
                .lines()
                .flatMap(line -> INITDB_ERROR.matcher(line).results())
                .map(MatchResult::group)
                .findFirst()
                .orElseGet(result::lastLine);
    }

    private Commands.Result initdb(List<String> options, Cancellation cancellation)
            throws IOException {
        PostgresConfig postgres = installation.get().config();
        List<String> words = new ArrayList<>();
        words.add(installation.get().tool("initdb"));
        words.addAll(InitialAuthRules.initdbOptions(postgres));
        words.addAll(options);
        postgres.superuser().username().ifPresent(name -> words.add("--username=" + name));
        Optional<String> password = postgres.superuser().password().filter(p -> !p.isEmpty());
        words.add(postgres.dataDir());
        if (password.isEmpty()) {
            return run(words, cancellation);
        }
        // The method also determines how initdb hashes the password, and a rule for SCRAM rejects
        // an MD5 hash. The last option counts, and pg_hba replaces initdb's rules.
        if (!postgres.pgHba().isEmpty()
                && SCRAM.equals(postgres.parameters().get("password_encryption"))) {
            words.add(words.size() - 1, "--auth-host=" + SCRAM);
        }
        try (var file = TemporaryFile.write(installation.get(), "pwfile", password.get() + "\n")) {
            words.add(words.size() - 1, "--pwfile=" + file.path());
            return run(words, cancellation);
        }
    }

    private Commands.Result run(List<String> words, Cancellation cancellation) throws IOException {
        UnfinishedCopy unfinished = memberFiles.unfinished();
        return installation
                .get()
                .commands()
                .run(words, unfinished.environment(), LIMIT, cancellation, unfinished::witness);
    }

    private void afterFirstStart(BootstrapConfig config, Cancellation cancellation)
            throws SQLException, IOException, BootstrapFailure {
        PostgresConfig postgres = installation.get().config();
        try (Connection connection = connect(postgres, cancellation)) {
            Roles.superuser(connection, postgres);
            postBootstrap(config, cancellation);
            Roles.others(connection, postgres);
        }
    }

    /** On a busy machine, the first TLS handshake of a JVM can exceed the connection timeout. */
    private static Connection connect(PostgresConfig postgres, Cancellation cancellation)
            throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                return Sql.unhurried(Addresses.local(postgres, postgres.superuser()));
            } catch (SQLException e) {
                if (!Sql.connectionLost(e) || attempt == CONNECT_ATTEMPTS || !cancellation.tick()) {
                    throw e;
                }
                log.warn("could not connect to the new server: {}; retrying", e.getMessage());
            }
        }
    }

    private void postBootstrap(BootstrapConfig config, Cancellation cancellation)
            throws IOException, BootstrapFailure {
        if (config.postBootstrap().isEmpty()) {
            return;
        }
        PostgresConfig postgres = installation.get().config();
        Map<String, String> keys =
                memberFiles
                        .passwords()
                        .forCommandLine(Addresses.local(postgres, postgres.superuser()));
        List<String> words = new ArrayList<>(ShellWords.split(config.postBootstrap().get()));
        words.add(ConnInfo.write(keys, installation.get().directory().major()));
        Map<String, String> environment = memberFiles.passwords().environment(keys);
        environment.put(
                "PGOPTIONS",
                "-c synchronous_commit=local -c statement_timeout=0"
                        + " -c default_transaction_read_only=off");
        Commands.Result result =
                installation.get().commands().run(words, environment, LIMIT, cancellation);
        log.info("post_bootstrap: {}", result.output().strip());
        if (!result.ok()) {
            throw new BootstrapFailure(
                    "post_bootstrap script failed with exit code " + result.code());
        }
    }

    private ActionResult undo(ActionResult result) {
        log.error("bootstrap did not complete ({})", result.describe());
        stopper.stop(
                StopMode.IMMEDIATE, false, Optional.empty(), progress -> {}, new Cancellation());
        try {
            if (Files.exists(installation.get().dataPath())) {
                memberFiles.unfinished().external().moveAside();
                installation.get().directory().moveAside();
            }
            memberFiles.unfinished().finished();
        } catch (IOException e) {
            log.error(
                    "could not rename the data directory of the failed bootstrap: {}",
                    ErrorText.of(e));
        }
        lifecycle.report(ServerLifecycle.Event.DATA_REMOVED);
        return result;
    }
}
