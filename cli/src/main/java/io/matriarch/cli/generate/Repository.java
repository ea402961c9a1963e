package io.matriarch.cli.generate;

import io.matriarch.engine.codec.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the backups and the WAL archive are stored: on a host of its own, in S3, or in a directory
 * that all members share.
 *
 * @param port of pgBackRest's TLS server, on that host and on the members
 * @param directory on that host or on the members; empty for S3
 * @param location for messages
 * @param options of pgBackRest, for the hosts that access the storage; they include secrets
 */
public record Repository(
        Optional<String> host,
        int port,
        Optional<String> directory,
        boolean allowsLocalDisk,
        String location,
        Map<String, String> options) {
    /** The option of pgBackRest that has the encryption key. */
    public static final String KEY_OPTION = "repo1-cipher-pass";

    static final String KEY_FIELD = "encryption_key";
    static final String UNENCRYPTED_FIELD = "unencrypted";

    private static final int DEFAULT_PORT = 8432;
    private static final Pattern ENDPOINT =
            Pattern.compile("(?:https://)?([\\w.-]+(:\\d{1,5})?)/?");

    static Repository read(SpecMapping fields, Map<String, String> extraOptions) {
        Optional<String> host = fields.optional("host", String.class).map(ClusterNode::checkedHost);
        Optional<SpecMapping> s3 =
                fields.optional("s3", Map.class)
                        .map(it -> fields.nested("s3", "backup.s3", Json.keyed(it)));
        Optional<String> written = fields.optional("path", String.class);
        if (host.isPresent() && s3.isPresent()) {
            throw fields.error("host", "cannot be combined with \"s3\"");
        }
        if (host.isEmpty() && s3.isEmpty() && written.isEmpty()) {
            throw fields.error("host", "is missing; name the repository with host, path or s3");
        }
        String path =
                written.orElse(s3.isPresent() ? "/pgbackrest" : "/var/lib/pgbackrest")
                        .replaceFirst("/$", "");
        // The path becomes part of a systemd unit.
        if (!path.matches("(/\\w[\\w.+-]*)++")) {
            throw fields.error(
                    "path", "must be an absolute path without spaces or special characters");
        }
        Map<String, String> options = new TreeMap<>(Map.of("repo1-path", path));
        boolean unencrypted = fields.optional(UNENCRYPTED_FIELD, Boolean.class).orElse(false);
        if (fields.values().containsKey(KEY_FIELD)) {
            if (unencrypted) {
                throw fields.error(UNENCRYPTED_FIELD, "cannot be combined with \"encryption_key\"");
            }
            options.putAll(encryption(line(fields, KEY_FIELD)));
        }
        s3.ifPresent(it -> options.putAll(s3Options(it, extraOptions)));
        String prefix =
                s3.isPresent()
                        ? "https://%s/%s"
                                .formatted(
                                        options.get("repo1-s3-endpoint"),
                                        options.get("repo1-s3-bucket"))
                        : host.map(it -> it + ":").orElse("");
        return new Repository(
                host,
                BackupSection.number(fields, "port", 1024, 65535).orElse(DEFAULT_PORT),
                Optional.of(path).filter(any -> s3.isEmpty()),
                fields.optional("allow_local_disk", Boolean.class).orElse(false),
                prefix + path,
                options);
    }

    private static Map<String, String> s3Options(SpecMapping s3, Map<String, String> extraOptions) {
        s3.allowing("endpoint bucket region access_key secret_key");
        Matcher endpoint = ENDPOINT.matcher(line(s3, "endpoint"));
        if (!endpoint.matches()) {
            throw s3.error("endpoint", "must be HOST or HOST:PORT; pgBackRest always uses HTTPS");
        }
        Map<String, String> options = new TreeMap<>();
        options.put("repo1-type", "s3");
        options.put("repo1-s3-endpoint", endpoint.group(1));
        options.put("repo1-s3-bucket", line(s3, "bucket"));
        options.put(
                "repo1-s3-region",
                s3.values().containsKey("region") ? line(s3, "region") : "us-east-1");
        // Other servers seldom have a DNS name for each bucket.
        options.put(
                "repo1-s3-uri-style",
                endpoint.group(1).endsWith(".amazonaws.com") ? "host" : "path");
        if (!extraOptions.containsKey("repo1-s3-key-type")) {
            options.put("repo1-s3-key", line(s3, "access_key"));
            options.put("repo1-s3-key-secret", line(s3, "secret_key"));
        }
        return options;
    }

    /** A value for pgBackRest's file, which has no quoting. */
    static String line(SpecMapping fields, String key) {
        String text = fields.required(key, String.class);
        if (!text.matches("\\P{Cntrl}+") || !text.equals(text.strip())) {
            throw fields.error(key, "must be one line of text, without spaces at its ends");
        }
        return text;
    }

    private static Map<String, String> encryption(String key) {
        return Map.of("repo1-cipher-type", "aes-256-cbc", KEY_OPTION, key);
    }

    Repository withKey(String key) {
        Map<String, String> all = new TreeMap<>(options);
        all.putAll(encryption(key));
        return new Repository(host, port, directory, allowsLocalDisk, location, all);
    }

    /** Empty if the repository is not encrypted. */
    public Optional<String> key() {
        return Optional.ofNullable(options.get(KEY_OPTION));
    }

    public boolean isInS3() {
        return directory.isEmpty();
    }

    /** Whether each member accesses the directory itself. */
    public boolean isSharedDirectory() {
        return host.isEmpty() && directory.isPresent();
    }

    @Override
    public String toString() {
        return location;
    }
}
