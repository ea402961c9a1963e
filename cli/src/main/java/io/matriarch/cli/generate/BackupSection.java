package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.replication.ArchiveWait;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The section {@code backup} of {@code cluster.yml}.
 *
 * @param document the section as the operator has written it
 * @param hour of the daily backup, in the time zone of the host that takes it
 * @param testDays between two restore tests; 0 for none
 * @param options of pgBackRest, for all hosts
 */
public record BackupSection(
        Map<String, Object> document,
        Repository repository,
        int keepDays,
        int hour,
        int testDays,
        Map<String, String> options)
        implements Section {
    static final String KEY = "backup";

    /** pgBackRest's configuration file in {@link #directory}. */
    public static final String CONFIG = "pgbackrest.conf";

    private static final int DEFAULT_KEEP_DAYS = 14;
    private static final int LONGEST_DAYS = 36500;

    /** Backups are daily, so one can fail or take long before this is a problem. */
    private static final Duration MAX_AGE = Duration.ofDays(2);

    private static final Pattern MANAGED_OPTION =
            Pattern.compile(
                    "repo1-(path|type|host.*|cipher-.*|retention-full.*)|pg\\d+-.*|tls-server-.*|stanza|config.*");

    static BackupSection read(SpecMapping file) {
        Map<String, Object> values = Json.keyed(file.required(KEY, Map.class));
        SpecMapping fields =
                file.nested(KEY, KEY, values)
                        .allowing(
                                "host port path s3 allow_local_disk encryption_key unencrypted keep_days hour test_days options");
        Map<String, String> options = options(fields);
        return new BackupSection(
                Map.of(KEY, values),
                Repository.read(fields, options),
                number(fields, "keep_days", 1, LONGEST_DAYS).orElse(DEFAULT_KEEP_DAYS),
                number(fields, "hour", 0, 23).orElse(2),
                number(fields, "test_days", 0, LONGEST_DAYS).orElse(7),
                options);
    }

    /** Parses {@code HOST}, {@code HOST:/PATH} or {@code /PATH}. */
    public static BackupSection of(String target) {
        Map<String, Object> values = new HashMap<>(Map.of("keep_days", DEFAULT_KEEP_DAYS));
        String[] parts = target.split("(^|:)(?=/)", 2);
        values.put(target.startsWith("/") ? "path" : "host", parts[0]);
        if (parts.length > 1) {
            values.put("path", parts[1]);
        }
        Places places = new Places(Map.of(), "--backup");
        return read(new SpecMapping(places, new ArrayList<>(), "", "", Map.of(KEY, values)));
    }

    static Optional<Integer> number(SpecMapping fields, String key, int least, int most) {
        // YAML reads 08 as text.
        Optional<String> text = Optional.ofNullable(fields.values().get(key)).map(String::valueOf);
        Optional<Integer> number =
                text.filter(it -> it.matches("\\d{1,9}"))
                        .map(Integer::valueOf)
                        .filter(it -> it >= least && it <= most);
        if (text.isPresent() && number.isEmpty()) {
            throw fields.error(key, "must be a whole number from %d to %d".formatted(least, most));
        }
        return number;
    }

    private static Map<String, String> options(SpecMapping backup) {
        Map<String, Object> values =
                Json.keyed(backup.optional("options", Map.class).orElse(Map.of()));
        SpecMapping fields = backup.nested("options", "backup.options", values);
        Map<String, String> options = new TreeMap<>();
        values.forEach(
                (name, value) -> {
                    if (!name.matches("[a-z0-9-]+") || MANAGED_OPTION.matcher(name).matches()) {
                        throw fields.error(name, "is set by apply, or is not a pgBackRest option");
                    }
                    options.put(
                            name,
                            value instanceof Boolean on
                                    ? on ? "y" : "n"
                                    : value instanceof Number
                                            ? value.toString()
                                            : Repository.line(fields, name));
                });
        return options;
    }

    /** Whether {@code cluster.yml} has an encryption key, or declines one. */
    public boolean decidesEncryption() {
        Map<?, ?> values = (Map<?, ?>) document.get(KEY);
        return values.containsKey(Repository.KEY_FIELD)
                || Boolean.TRUE.equals(values.get(Repository.UNENCRYPTED_FIELD));
    }

    BackupSection withKey(String key) {
        return new BackupSection(
                document, repository.withKey(key), keepDays, hour, testDays, options);
    }

    /** Where a host has the backup files. One repository host can serve several clusters. */
    public static Path directory(ClusterSpec cluster) {
        return cluster.configDir().resolve("backup-" + cluster.name());
    }

    /** The program with the generated configuration. It then reads no other file. */
    public static String command(ClusterSpec cluster) {
        return "pgbackrest --config=" + directory(cluster).resolve(CONFIG);
    }

    @Override
    public void check(ClusterSpec cluster) {
        for (ClusterNode member : cluster.members()) {
            if (repository.host().equals(Optional.of(member.host()))) {
                throw new CtlError(
                        "The backup host %s is the member %s, so one failure would lose the database and its backups; name another host"
                                .formatted(member.host(), member.name()));
            }
        }
    }

    @Override
    public Map<String, Object> settings(ClusterSpec cluster, ClusterNode member) {
        String tool = command(cluster) + " --stanza=" + cluster.name();
        return Map.of(
                "restore",
                Map.of(
                        "tool",
                        "pgbackrest",
                        "command",
                        command(cluster),
                        "backup_max_age",
                        MAX_AGE.toSeconds(),
                        "backup_retention",
                        Duration.ofDays(keepDays).toSeconds(),
                        "test_interval",
                        Duration.ofDays(testDays).toSeconds()),
                "postgresql",
                Map.of(
                        "archive_stall_timeout",
                        ArchiveWait.DEFAULT_TIMEOUT.toSeconds(),
                        "parameters",
                        Map.of(
                                "archive_mode", "on",
                                "archive_timeout", "60s",
                                "archive_command", tool + " archive-push %p"),
                        "recovery_conf",
                        Map.of("restore_command", restoreCommand(tool))));
    }

    /** A forced failover waits for several runs, and each would retry a connection for 60 s. */
    private static String restoreCommand(String tool) {
        return tool + " --io-timeout=5 archive-get %f %p";
    }

    @Override
    public Map<String, String> files(Inputs inputs) throws GeneralSecurityException, IOException {
        Map<String, String> files = new LinkedHashMap<>(BackupKey.files(this));
        if (repository.host().isPresent()) {
            files.putAll(BackupCertificates.render(inputs, repository.host().get()));
        }
        return files;
    }
}
