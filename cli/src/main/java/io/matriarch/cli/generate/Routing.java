package io.matriarch.cli.generate;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What {@code generate} can write a configuration for, and the options that mean something there.
 */
public enum Routing {
    HAPROXY("--port", "--fast-checks", "--ca-file"),
    PGBOUNCER(
            "--port",
            "--user",
            "--part",
            "--direct",
            "--admin-user",
            "--tls-cert",
            "--tls-key",
            "--no-tls",
            "--ca-file"),
    KEEPALIVED("--member", "--address", "--interface", "--ca-file"),
    NGINX("--port", "--part", "--ca-file"),
    PGPOOL("--port", "--user", "--part", "--tls-cert", "--tls-key", "--no-tls", "--ca-file"),
    SYSTEMD("--user", "--from");

    public static final String WORDS = "haproxy|pgbouncer|keepalived|nginx|pgpool|systemd";

    private static final Set<String> EVERYWHERE = Set.of("--output", "--force", "--offline");

    private final List<String> options;

    Routing(String... options) {
        this.options = List.of(options);
    }

    public static Optional<Routing> named(String word) {
        return Arrays.stream(values()).filter(routing -> routing.word().equals(word)).findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean hasCallback() {
        return this == PGBOUNCER || this == NGINX;
    }

    /** An option without effect would be taken for one with an effect: what to say of it. */
    public Optional<String> objection(List<String> given) {
        String strange =
                given.stream()
                        .filter(name -> !EVERYWHERE.contains(name) && !options.contains(name))
                        .collect(Collectors.joining(", "));
        return Optional.of(
                        strange
                                + " cannot be used with "
                                + word()
                                + ", which accepts "
                                + String.join(", ", options))
                .filter(text -> !strange.isEmpty());
    }
}
