package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.value.Secrets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a new cluster from getting the password of the samples. A member of an existing cluster
 * only warns of it, because the operator needs a running cluster to change a password.
 */
final class PlaceholderPasswords {
    private PlaceholderPasswords() {}

    /** Empty if the operator has replaced each password that gives access to the cluster. */
    static Optional<String> refusal(LocalConfig member, PostgresConfig postgres) {
        Map<String, Optional<String>> passwords = new LinkedHashMap<>();
        passwords.put("postgresql.authentication.superuser", postgres.superuser().password());
        passwords.put("postgresql.authentication.replication", postgres.replication().password());
        passwords.put("postgresql.authentication.rewind", postgres.rewind().password());
        passwords.put("restapi.authentication", member.restapi().flatMap(RestApiConfig::password));
        passwords.put(member.dcs().name(), member.dcs().text("password"));
        passwords.values().removeIf(it -> !it.equals(Optional.of(Secrets.PLACEHOLDER)));
        return passwords.keySet().stream()
                .map(section -> section + ".password")
                .reduce((first, next) -> first + ", " + next)
                .map(
                        settings ->
                                "cannot bootstrap a cluster: the placeholder \"%s\" is still the value of %s; set your own passwords, the same on all members"
                                        .formatted(Secrets.PLACEHOLDER, settings));
    }
}
