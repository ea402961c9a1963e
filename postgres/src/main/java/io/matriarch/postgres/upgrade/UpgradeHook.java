package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The callbacks of a major upgrade. Unlike for the other callbacks, the daemon waits for them. */
final class UpgradeHook {
    static final String EVENT = "on_major_upgrade";

    /** A setting of its own, because an existing script for the other event would really run. */
    static final String CHECK_EVENT = "on_major_upgrade_check";

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeHook.class);
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private UpgradeHook() {}

    static Optional<String> command(Instance instance, String event) {
        return Optional.ofNullable(instance.config().callbacks().get(event))
                .filter(command -> !command.isBlank());
    }

    /**
     * @param major the version that PostgreSQL is about to start with
     */
    static void run(Instance instance, Role role, int major, Cancellation cancellation)
            throws IOException {
        run(
                instance,
                EVENT,
                role,
                Map.of("PGDATA", instance.config().dataDir(), "PG_MAJOR", Integer.toString(major)),
                cancellation);
    }

    /** Lets the operator's script try the backup tool on the stopped scratch cluster. */
    static void tryOut(Instance instance, Role role, UpgradeServer scratch) throws IOException {
        Optional<String> missing =
                words(instance, EVENT).stream().findFirst().flatMap(Commands::missing);
        if (missing.isPresent()) {
            throw new IOException("callback " + EVENT + " would fail: " + missing.get());
        }
        run(
                instance,
                CHECK_EVENT,
                role,
                Map.of(
                        "PGDATA",
                        scratch.data().toString(),
                        "PG_MAJOR",
                        Integer.toString(scratch.major())),
                new Cancellation());
    }

    private static List<String> words(Instance instance, String event) {
        return command(instance, event).map(ShellWords::split).orElse(List.of());
    }

    private static void run(
            Instance instance,
            String event,
            Role role,
            Map<String, String> environment,
            Cancellation cancellation)
            throws IOException {
        List<String> words = new ArrayList<>(words(instance, event));
        if (words.isEmpty()) {
            return;
        }
        words.addAll(List.of(event, role.callbackText(), instance.setup().scope()));
        Commands.Result result =
                instance.commands()
                        .run(
                                words,
                                environment,
                                LIMIT,
                                cancellation,
                                () -> {},
                                line -> LOG.info("{}: {}", event, line));
        if (!result.ok()) {
            throw new IOException(
                    "callback %s failed: exit code %d: %s"
                            .formatted(
                                    event,
                                    result.code(),
                                    UpgradeTools.errorSummary(result.output())));
        }
    }
}
