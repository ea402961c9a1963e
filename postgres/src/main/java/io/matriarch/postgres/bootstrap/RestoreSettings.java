package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.conf.Recovery;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Up to where, and from which archive, PostgreSQL recovers what a custom method has made: by {@code
 * recovery_conf}, or as the tool itself has set it up.
 */
final class RestoreSettings {
    private static final Logger log = LoggerFactory.getLogger(RestoreSettings.class);
    static final String COMMAND = "restore_command";
    static final String TIMELINE = "recovery_target_timeline";
    private static final String ACTION = "recovery_target_action";

    /** Of these PostgreSQL takes one. */
    private static final List<String> TARGETS =
            List.of(
                    "recovery_target",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid");

    /** The others make a standby, which a new cluster has no use for. */
    private static final List<String> OTHERS =
            List.of(
                    COMMAND,
                    "archive_cleanup_command",
                    "recovery_end_command",
                    "recovery_target_inclusive",
                    TIMELINE);

    private static final List<String> OF_STANDBYS =
            List.of(
                    ACTION,
                    "pause_at_recovery_target",
                    "primary_conninfo",
                    "primary_slot_name",
                    "promote_trigger_file",
                    "recovery_min_apply_delay",
                    "standby_mode",
                    "trigger_file");

    private final Supplier<Installation> installation;
    private final StoppedSettings stopped;

    RestoreSettings(Supplier<Installation> installation, StoppedSettings stopped) {
        this.installation = installation;
        this.stopped = stopped;
    }

    /** Why no recovery could go by this section: said before a copy of hours begins. */
    static Optional<String> refusal(BootstrapConfig config) {
        Map<String, String> written = config.recoveryConf();
        String where = "bootstrap." + config.method() + ".recovery_conf";
        if (config.recoveryUnreadable()) {
            return Optional.of(
                    where
                            + " must be a mapping of recovery parameters, such as restore_command:"
                            + " ...");
        }
        Optional<String> unknown =
                written.keySet().stream().filter(name -> !known(name)).findFirst();
        if (unknown.isPresent()) {
            return Optional.of(
                    where
                            + "."
                            + unknown.get()
                            + " is not a recovery parameter; correct its name or remove it");
        }
        if (!written.isEmpty() && written.getOrDefault(COMMAND, "").isBlank()) {
            return Optional.of(
                    where + " has no restore_command; PostgreSQL needs it to read the WAL archive");
        }
        List<String> targets =
                TARGETS.stream().filter(name -> !written.getOrDefault(name, "").isEmpty()).toList();
        return targets.size() < 2
                ? Optional.empty()
                : Optional.of(
                        where
                                + " has more than one recovery target ("
                                + String.join(", ", targets)
                                + "); keep only one");
    }

    static boolean hasTarget(Recovery recovery) {
        return TARGETS.stream().anyMatch(recovery.parameters()::containsKey);
    }

    private static boolean known(String name) {
        return TARGETS.contains(name) || OTHERS.contains(name) || OF_STANDBYS.contains(name);
    }

    /**
     * To be asked before any file of the directory is changed.
     *
     * @return empty if the copy is to recover from its own WAL alone
     */
    Optional<Recovery> read(BootstrapConfig config) throws IOException, BootstrapFailure {
        Optional<Map<String, String>> ofCommand = ofCommand(config);
        Map<String, String> wanted = new TreeMap<>(config.recoveryConf());
        if (!wanted.isEmpty()) {
            Optional<String> dropped = ofCommand.flatMap(RestoreSettings::target);
            if (dropped.isPresent() && target(wanted).isEmpty()) {
                throw new BootstrapFailure(
                        "the command of bootstrap.%s has set %s, but recovery_conf overrides the"
                                        .formatted(config.method(), dropped.get())
                                + " command's settings and has no target; add the target to"
                                + " recovery_conf, or set keep_existing_recovery_conf: false to"
                                + " replay the whole archive");
            }
        } else if (ofCommand.isPresent()) {
            wanted.putAll(ofCommand.get());
        } else {
            if (installation.get().directory().recoveryConfigured()) {
                log.warn(
                        "ignoring the recovery.signal or standby.signal that the bootstrap command"
                                + " created: recovery uses only the WAL in the backup, not the archive; to"
                                + " use the command's recovery settings, set keep_existing_recovery_conf:"
                                + " true");
            }
            return Optional.empty();
        }
        wanted.keySet().removeIf(name -> !TARGETS.contains(name) && !OTHERS.contains(name));
        wanted.values().removeIf(String::isEmpty);
        // A backup of a standby contains its command, which would hide all later timelines.
        wanted.computeIfPresent(COMMAND, (name, command) -> RestoreCommand.withoutPrefix(command));
        // Nobody is there who would look at a server that pauses, and the cluster waits for it.
        wanted.put(ACTION, "promote");
        if (PostgresFeature.RECOVERY_PREFETCH.isIn(installation.get().directory().major())
                && TARGETS.stream().anyMatch(wanted::containsKey)) {
            wanted.put("recovery_prefetch", "off");
        }
        return Optional.of(Recovery.fromArchive(wanted));
    }

    /**
     * The recovery that the command has set up, unless it is to be ignored. Every backup of a
     * standby has a standby.signal, so by default that file counts only together with a target.
     */
    private Optional<Map<String, String>> ofCommand(BootstrapConfig config) throws IOException {
        DataDirectory directory = installation.get().directory();
        if (!directory.recoveryConfigured() || !config.keepsRecovery().orElse(true)) {
            return Optional.empty();
        }
        Map<String, String> left = left();
        boolean readsArchive =
                !directory.standbyConfigured() && !left.getOrDefault(COMMAND, "").isEmpty();
        return config.keepsRecovery().orElse(readsArchive || target(left).isPresent())
                ? Optional.of(left)
                : Optional.empty();
    }

    private static Optional<String> target(Map<String, String> settings) {
        return TARGETS.stream()
                .filter(name -> !settings.getOrDefault(name, "").isEmpty())
                .findFirst();
    }

    private Map<String, String> left() throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (List<String> names : List.of(TARGETS, OTHERS)) {
            for (String name : names) {
                // The values are written to a file again, with the same bytes.
                stopped.get(name)
                        .map(value -> LosslessText.decode(value.getBytes(NativeText.CHARSET)))
                        .ifPresent(value -> found.put(name, value));
            }
        }
        // postgres -C also prints the default, which the command has not chosen.
        found.remove(TIMELINE, "latest");
        return found;
    }
}
