package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes postgresql.conf and the authentication files. Thread-safe. */
public final class ConfigFiles {
    private static final Logger log = LoggerFactory.getLogger(ConfigFiles.class);
    static final String HEADER =
            "# This file is written by the high-availability daemon; changes made here are lost.\n"
                    + "# Put settings into the dynamic configuration, or use ALTER SYSTEM.\n";

    /**
     * The wal_receiver_timeout of a standby leader. Only this timeout makes it look for the next
     * primary of the primary cluster after a host is lost there, and the default is a minute.
     */
    private static final String STANDBY_LEADER_TIMEOUT = "10s";

    private static final Pattern AUTO_RECOVERY = lines(String.join("|", RecoveryParameters.NAMES));
    private static final Pattern AUTO_NAMES = lines(AwaitedStandbys.SETTING);
    private static final Pattern AUTO_SLOTS = lines(StandbySlotList.SETTING);

    /**
     * The result of an attempt to write all files.
     *
     * @param changed whether a file has changed, even if another one could not be written
     * @param failure the first one
     */
    public record Written(boolean changed, Optional<IOException> failure) {
        /** Throws the failure, if there was one. */
        public void check() throws IOException {
            if (failure.isPresent()) {
                throw failure.get();
            }
        }

        private Written and(FileWrite write) {
            try {
                return new Written(write.run() || changed, failure);
            } catch (IOException e) {
                return new Written(changed, failure.or(() -> Optional.of(e)));
            }
        }
    }

    private interface FileWrite {
        /** Returns whether the change needs a reload. */
        boolean run() throws IOException;
    }

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ParameterOverrides overrides;
    private final RecoveryParameters recoveryParameters;
    private final UsableParameters usable;
    private final AuthRules authRules;
    private final ReservedSpace reserve;

    public ConfigFiles(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            DcsCache dcs,
            ParameterOverrides overrides,
            MemberFiles memberFiles) {
        this.installation = installation;
        this.tracker = tracker;
        this.overrides = overrides;
        this.recoveryParameters = new RecoveryParameters(installation, dcs, memberFiles);
        this.usable = new UsableParameters(installation);
        this.authRules = new AuthRules(installation, tracker);
        this.reserve = new ReservedSpace(installation);
    }

    /** Matches the lines that set these parameters. */
    private static Pattern lines(String names) {
        return Pattern.compile("(?dim)^[ \\t]*(" + names + ")\\s*=.*\\n?");
    }

    public ReservedSpace reserve() {
        return reserve;
    }

    private PostgresConfig config() {
        return installation.get().configured();
    }

    public ConfigPaths paths() {
        return new ConfigPaths(installation.get());
    }

    public ExistingConfig existing() {
        return new ExistingConfig(installation.get());
    }

    public Path main() {
        return paths().main();
    }

    /** The parameters of postgresql.conf: those configured for the role, and the daemon's own. */
    public Map<String, String> parameters(Role role) {
        Map<String, String> values = new TreeMap<>(forRole(config(), role));
        values.keySet().removeIf(PostgresParameters::isRecovery);
        if (role == Role.STANDBY_LEADER) {
            values.putIfAbsent("wal_receiver_timeout", STANDBY_LEADER_TIMEOUT);
        }
        Optional<StandbyNames> awaited = overrides.awaited();
        awaited.ifPresent(names -> values.put(AwaitedStandbys.SETTING, names.text()));
        if (ArchiveHold.isHeld(installation.get())) {
            ArchiveCommand.hold(values);
        }
        if (ArchiveHold.keepsSegments(installation.get())) {
            values.put("wal_recycle", "off");
        }
        if (overrides.archiverOutput().isCapturing()) {
            ArchiveCommand.captureOutput(values);
        }
        ArchiveCommand.excludePlaceholders(values);
        if (overrides.autovacuumHeld()) {
            values.put("autovacuum", "off");
        }
        if (overrides.writesHeld()) {
            values.put("default_transaction_read_only", "on");
        }
        Map<String, String> accepted = usable.only(values);
        new StandbySlotList(installation, tracker, overrides)
                .addTo(accepted, awaited.orElse(StandbyNames.OFF));
        return accepted;
    }

    /**
     * The parameters that are new in {@code after} and that PostgreSQL would reject, each with the
     * reason.
     */
    public Map<String, String> invalidParameters(PostgresConfig before, PostgresConfig after) {
        Map<String, String> changed = new TreeMap<>();
        for (Role role : List.of(Role.PRIMARY, Role.REPLICA)) {
            Map<String, String> old = forRole(before, role);
            forRole(after, role)
                    .forEach(
                            (name, value) -> {
                                if (!value.equals(old.get(name))) {
                                    changed.put(name, value);
                                }
                            });
        }
        return usable.refusals(changed);
    }

    /** Why PostgreSQL would reject the pg_hba and pg_ident rules that are new in {@code after}. */
    public List<String> invalidRules(Optional<PostgresConfig> before, PostgresConfig after) {
        return authRules.problems(before, after);
    }

    private Map<String, String> forRole(PostgresConfig config, Role role) {
        return PostgresParameters.forVersion(
                config,
                installation.get().directory().major(),
                installation.get().setup().scope(),
                role);
    }

    /** Writes all files for a server in this role. */
    public void write(Role role, Recovery recovery) throws IOException {
        writeEach(role, recovery).check();
    }

    /** Like {@link #write}, and tells what has changed. A file that fails stops no other. */
    synchronized Written writeEach(Role role, Recovery recovery) {
        try {
            installation.get().files().createDirectory(Path.of(config().configDir()));
            existing().prepareBase();
        } catch (IOException e) {
            // Until the user's files are saved, none may be replaced.
            return new Written(false, Optional.of(e));
        }
        Map<String, String> values = parameters(role);
        Written main =
                new Written(false, Optional.empty()).and(() -> writeMain(role, recovery, values));
        // The settings that are removed there must have their replacement in the main file.
        return (main.failure().isEmpty() ? main.and(this::cleanAutoConf) : main)
                .and(() -> !values.containsKey("hba_file") && writeHba(role))
                .and(() -> !values.containsKey("ident_file") && writeIdent(role))
                .and(() -> !values.containsKey("hosts_file") && writeHosts(role));
    }

    private boolean writeMain(Role role, Recovery recovery, Map<String, String> values)
            throws IOException {
        Map<String, String> recoveryValues =
                recovery.standby()
                        ? recoveryParameters.build(
                                role, recovery.upstream(), configuredConnInfo().orElse(""))
                        : recovery.parameters();
        return reserve.update(main(), render(values, recoveryValues));
    }

    /** Creates or removes the signal files. */
    public void writeSignals(Recovery recovery) throws IOException {
        DataDirectory directory = installation.get().directory();
        if (!recovery.standby()) {
            directory.removeRecoverySignals();
        } else if (!directory.standbyConfigured()) {
            directory.removeRecoverySignals();
            installation.get().files().write(directory.path().resolve("standby.signal"), "");
        }
    }

    /** The main file, or an empty file if it does not exist yet. */
    public Path configured() {
        return Files.exists(main()) ? main() : Path.of("/dev/null");
    }

    private String render(Map<String, String> values, Map<String, String> recoveryValues) {
        StringBuilder text = new StringBuilder(HEADER);
        String included = config().customConf().orElse(paths().base().getFileName().toString());
        text.append("include '").append(included.replace("'", "''")).append("'\n\n");
        Map<String, String> all = new TreeMap<>(values);
        all.putIfAbsent("hba_file", paths().hba().toString());
        all.putIfAbsent("ident_file", paths().ident().toString());
        if (paths().hasHostsFile()) {
            all.putIfAbsent("hosts_file", paths().hosts().toString());
        }
        all.forEach((name, value) -> text.append(ConfigLine.write(name, value)));
        if (!recoveryValues.isEmpty()) {
            text.append("\n# recovery\n");
            new TreeMap<>(recoveryValues)
                    .forEach((name, value) -> text.append(ConfigLine.write(name, value)));
        }
        return text.toString();
    }

    private boolean writeHba(Role role) throws IOException {
        List<String> rules = config().pgHba(role);
        return !rules.isEmpty() && authRules.write(AuthFile.HBA, rules);
    }

    private boolean writeIdent(Role role) throws IOException {
        List<String> names = config().pgIdent(role);
        boolean changed =
                !names.isEmpty()
                        && authRules.write(
                                AuthFile.IDENT,
                                InitialAuthRules.withOwnerMap(names, paths().ident()));
        if (!Files.exists(paths().ident())) {
            installation.get().files().write(paths().ident(), "");
        }
        return changed;
    }

    private boolean writeHosts(Role role) throws IOException {
        List<String> certificates = config().pgHosts(role);
        return paths().hasHostsFile()
                && !certificates.isEmpty()
                && installation.get().files().update(paths().hosts(), list(certificates));
    }

    /** The content of an authentication file with these lines. */
    public static String list(List<String> lines) {
        return HEADER + String.join("\n", lines) + "\n";
    }

    /** ALTER SYSTEM and base backups leave settings there that would override the daemon's. */
    private boolean cleanAutoConf() throws IOException {
        Path auto = installation.get().dataPath().resolve("postgresql.auto.conf");
        Optional<String> text = ServerFiles.read(auto);
        if (text.isEmpty()) {
            return false;
        }
        String kept = AUTO_RECOVERY.matcher(text.get()).replaceAll("");
        if (overrides.failoverSlots().list().isPresent()) {
            kept = AUTO_SLOTS.matcher(kept).replaceAll("");
        }
        if (overrides.awaited().isPresent()) {
            kept = AUTO_NAMES.matcher(kept).replaceAll("");
        }
        return reserve.update(auto, kept);
    }

    /** The primary_conninfo that the file holds; empty if none. */
    public Optional<String> configuredConnInfo() {
        return written("primary_conninfo");
    }

    /** The value that this class has written for a setting. */
    public Optional<String> written(String setting) {
        try {
            return ConfigLine.read(ServerFiles.read(main()).orElse(""), setting);
        } catch (IOException e) {
            log.debug("could not read {}: {}", main(), ErrorText.of(e));
            return Optional.empty();
        }
    }
}
