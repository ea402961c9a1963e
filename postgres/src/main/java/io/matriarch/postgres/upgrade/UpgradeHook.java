package io.matriarch.postgres.upgrade;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ShellWords;
import io.matriarch.postgres.server.Installation;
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

    static Optional<String> command(Installation installation, String event) {
        return Optional.ofNullable(installation.config().callbacks().get(event))
                .filter(command -> !command.isBlank());
    }

    /**
     * @param major the version that PostgreSQL is about to start with
     */
    static void run(Installation installation, Role role, int major, Cancellation cancellation)
            throws IOException {
        Optional<StanzaUpgrade> stanza = StanzaUpgrade.of(installation);
        if (stanza.isPresent() && role == Role.PRIMARY) {
            stanza.get().run(cancellation);
        }
        run(
                installation,
                EVENT,
                role,
                Map.of(
                        "PGDATA",
                        installation.config().dataDir(),
                        "PG_MAJOR",
                        Integer.toString(major)),
                cancellation);
    }

    /** Lets the operator's script try the backup tool on the stopped scratch cluster. */
    static void tryOut(Installation installation, Role role, UpgradeServer scratch)
            throws IOException {
        Optional<StanzaUpgrade> stanza = StanzaUpgrade.of(installation);
        if (stanza.isPresent()) {
            stanza.get().tryOut(scratch.data());
        }
        Optional<String> missing =
                words(installation, EVENT).stream().findFirst().flatMap(Commands::missing);
        if (missing.isPresent()) {
            throw new IOException("callback " + EVENT + " would fail: " + missing.get());
        }
        run(
                installation,
                CHECK_EVENT,
                role,
                Map.of(
                        "PGDATA",
                        scratch.data().toString(),
                        "PG_MAJOR",
                        Integer.toString(scratch.major())),
                new Cancellation());
    }

    private static List<String> words(Installation installation, String event) {
        return command(installation, event).map(ShellWords::split).orElse(List.of());
    }

    private static void run(
            Installation installation,
            String event,
            Role role,
            Map<String, String> environment,
            Cancellation cancellation)
            throws IOException {
        List<String> words = new ArrayList<>(words(installation, event));
        if (words.isEmpty()) {
            return;
        }
        words.addAll(List.of(event, role.callbackText(), installation.setup().scope()));
        Commands.Result result =
                installation
                        .commands()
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
