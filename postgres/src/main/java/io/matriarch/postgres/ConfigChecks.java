package io.matriarch.postgres;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.RestartCheck;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.server.PostmasterTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the installed server whether it would accept a configuration. */
record ConfigChecks(
        Supplier<Installation> installation,
        PostmasterTracker tracker,
        ConfigFiles files,
        OwnDatabase database) {

    /**
     * Why the installed server would reject a change of the dynamic configuration. This runs
     * programs and queries, so the HA loop must not call it.
     *
     * @throws ConfigException if the section {@code postgresql} is invalid
     */
    List<String> problems(Map<String, Object> before, Map<String, Object> after) {
        PostgresConfig old = installation.get().effective().postgresqlWith(before);
        PostgresConfig next = installation.get().effective().postgresqlWith(after);
        List<String> problems = new ArrayList<>();
        files.invalidParameters(old, next)
                .forEach(
                        (name, why) ->
                                problems.add(
                                        "postgresql.parameters.%s is invalid: %s"
                                                .formatted(name, why)));
        problems.addAll(files.invalidRules(Optional.of(old), next));
        if (!next.database().equals(old.database()) && tracker.postmaster().isPresent()) {
            database.refusal(next.database()).ifPresent(problems::add);
        }
        return problems;
    }

    /**
     * See {@link RestartCheck#error}. Empty if the server is down, because nothing is stopped then.
     */
    Optional<String> restartError() {
        return tracker.postmaster()
                .flatMap(any -> new RestartCheck(installation.get(), files.main()).error());
    }
}
