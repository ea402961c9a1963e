package io.matriarch.postgres.conf;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@code pg_hba.conf} and {@code pg_ident.conf}, but only with rules that PostgreSQL
 * accepts. Invalid rules leave the previous file in place. Leaving out only the invalid line would
 * be unsafe, because it may be one that rejects clients.
 */
final class AuthRules {
    private static final Logger log = LoggerFactory.getLogger(AuthRules.class);

    /** An included file may be created or corrected, so a rejection is checked again. */
    private static final long RECHECK_NANOS = 10_000_000_000L;

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final AuthFileCheck check;
    private final Map<AuthFile, Rejection> rejected = new EnumMap<>(AuthFile.class);
    private final Map<AuthFile, String> accepted = new EnumMap<>(AuthFile.class);

    private record Rejection(String content, long at) {}

    AuthRules(Supplier<Installation> installation, PostmasterTracker tracker) {
        this.installation = installation;
        this.tracker = tracker;
        this.check = new AuthFileCheck(installation);
    }

    /**
     * @return whether the file has changed
     */
    synchronized boolean write(AuthFile file, List<String> rules) throws IOException {
        Path path = Path.of(installation.get().configured().configDir(), file.fileName());
        String content = ConfigFiles.list(rules);
        Optional<String> current = ServerFiles.read(path);
        // PostgreSQL last started with this copy.
        Optional<String> started =
                ServerFiles.read(
                        installation.get().dataPath().resolve(file.fileName() + ".backup"));
        boolean inPlace = current.equals(Optional.of(content));
        boolean proven =
                started.equals(Optional.of(content))
                        || content.equals(accepted.get(file))
                        || inPlace && tracker.postmaster().isPresent();
        if (proven || isAccepted(file, content)) {
            return installation.get().files().update(path, content);
        }
        // An older release may have written the invalid rules.
        return (inPlace || current.isEmpty())
                && started.isPresent()
                && installation.get().files().update(path, started.get());
    }

    private boolean isAccepted(AuthFile file, String content) {
        Rejection last = rejected.get(file);
        boolean repeated = last != null && last.content().equals(content);
        if (repeated && System.nanoTime() - last.at() < RECHECK_NANOS) {
            return false;
        }
        Optional<String> problem = problem(file, content, repeated);
        if (problem.isEmpty()) {
            rejected.remove(file);
            return true;
        }
        rejected.put(file, new Rejection(content, System.nanoTime()));
        if (!repeated) {
            log.error("{}; keeping the previous {}", problem.get(), file.fileName());
        }
        return false;
    }

    /** One sentence for each list of rules that is invalid and differs from the one before. */
    synchronized List<String> problems(Optional<PostgresConfig> before, PostgresConfig after) {
        List<String> problems = new ArrayList<>();
        for (AuthFile file : AuthFile.values()) {
            List.of(Role.PRIMARY, Role.REPLICA, Role.STANDBY_LEADER).stream()
                    .filter(
                            role ->
                                    !before.map(config -> file.rules(config, role))
                                            .equals(Optional.of(file.rules(after, role))))
                    .map(role -> file.rules(after, role))
                    .filter(rules -> !rules.isEmpty())
                    .distinct()
                    .flatMap(rules -> problem(file, ConfigFiles.list(rules), false).stream())
                    .forEach(problems::add);
        }
        return problems;
    }

    /**
     * @param rejectedBefore the result if the check cannot be made
     */
    private Optional<String> problem(AuthFile file, String content, boolean rejectedBefore) {
        try {
            Optional<AuthFileCheck.SyntaxError> error = check.firstError(file, content);
            if (error.isEmpty()) {
                accepted.put(file, content);
            }
            return error.map(it -> describe(file, it));
        } catch (IOException e) {
            log.warn("could not validate {}: {}", file.setting(), ErrorText.of(e));
            return rejectedBefore ? Optional.of(file.setting() + " is invalid") : Optional.empty();
        }
    }

    /** The rule is not quoted, because it can hold an LDAP or RADIUS password. */
    private static String describe(AuthFile file, AuthFileCheck.SyntaxError error) {
        long rule = error.line() - ConfigFiles.HEADER.lines().count();
        return "%s is invalid: %s%s"
                .formatted(file.setting(), rule > 0 ? "line " + rule + ": " : "", error.message());
    }
}
