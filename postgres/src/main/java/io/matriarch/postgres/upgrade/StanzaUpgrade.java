package io.matriarch.postgres.upgrade;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.postgres.conf.ArchiveCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Switches pgBackRest's repository to another major version, if no callback does that. */
record StanzaUpgrade(Installation installation, RestoreConfig config) {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The exit code while a backup holds the lock. */
    private static final int LOCKED = 50;

    /** A backup notices within 30 s that PostgreSQL has stopped, and then fails. */
    private static final int LOCK_ATTEMPTS = 45;

    /** Empty unless the member archives with pgBackRest, and has no callback for upgrades. */
    static Optional<StanzaUpgrade> of(Installation installation) {
        return installation
                .effective()
                .local()
                .restore()
                .filter(
                        config ->
                                config.tool() == RestoreConfig.Tool.PGBACKREST
                                        && ArchiveCommand.isUsed(
                                                installation.configured().parameters())
                                        && UpgradeHook.command(installation, UpgradeHook.EVENT)
                                                .isEmpty())
                .map(config -> new StanzaUpgrade(installation, config));
    }

    /** Call it on the leader, while PostgreSQL is stopped. It is safe to repeat. */
    void run(Cancellation cancellation) throws IOException {
        List<String> words = new ArrayList<>(ShellWords.split(config.command()));
        words.add("--stanza=" + config.name().orElse(installation.setup().scope()));
        words.add("--pg1-path=" + installation.dataPath());
        execute(words, "stanza-upgrade", Map.of(), cancellation);
    }

    /** Shows that pgBackRest knows the new version. No option of the real repository is passed. */
    void tryOut(Path scratchCluster) throws IOException {
        Path repository = scratchCluster.resolveSibling("pgbackrest");
        List<String> words =
                new ArrayList<>(
                        ShellWords.split(config.command()).stream()
                                .takeWhile(word -> !word.startsWith("--"))
                                .toList());
        words.addAll(
                List.of(
                        "--no-config",
                        "--stanza=trial",
                        "--log-level-file=off",
                        "--pg1-path=" + scratchCluster,
                        "--repo1-path=" + repository,
                        "--lock-path=" + repository));
        Map<String, String> environment = new HashMap<>();
        System.getenv().keySet().stream()
                .filter(name -> name.startsWith("PGBACKREST_"))
                .forEach(name -> environment.put(name, Commands.UNSET));
        try {
            execute(words, "stanza-create", environment, new Cancellation());
        } finally {
            FileTrees.delete(repository);
        }
    }

    private void execute(
            List<String> words,
            String command,
            Map<String, String> environment,
            Cancellation cancellation)
            throws IOException {
        words.addAll(List.of("--no-online", command));
        Commands.Result result;
        int attempts = 0;
        do {
            result = installation.commands().run(words, environment, LIMIT, cancellation);
        } while (result.code() == LOCKED
                && ++attempts < LOCK_ATTEMPTS
                && cancellation.pause(Duration.ofSeconds(1)));
        if (!result.ok()) {
            throw ProgramRunner.failure("pgbackrest " + command, result.code(), result.output());
        }
    }
}
