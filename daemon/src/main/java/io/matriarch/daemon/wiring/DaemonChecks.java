package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.MemberChecks;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.rest.RestClient;
import io.matriarch.postgres.LocalPostgres;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the checks of the REST API to the local PostgreSQL and to the other members. */
record DaemonChecks(LocalPostgres postgres, Supplier<RestClient> client) implements MemberChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DaemonChecks.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    @Override
    public Optional<String> restartError() {
        return postgres.restartError();
    }

    @Override
    public List<LoginRejection> rejectedLogins(Predicate<String> servers) {
        return postgres.rejectedLogins(servers);
    }

    @Override
    public CompletionStage<List<LoginRejection>> rejectedLogins(
            ClusterView view, List<String> servers) {
        List<CompletableFuture<List<LoginRejection>>> responses =
                view.members().values().stream()
                        .flatMap(member -> member.apiUrl().stream())
                        .map(url -> request(url, servers))
                        .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> responses.stream().flatMap(it -> it.join().stream()).toList());
    }

    private CompletableFuture<List<LoginRejection>> request(String url, List<String> servers) {
        String body = Json.compact(Map.of("servers", servers));
        return client.get()
                .send("POST", url, "/login-check", Optional.of(body), TIMEOUT)
                .thenApply(response -> LoginRejection.read(Json.object(response.body())))
                .exceptionally(
                        failure -> {
                            // Patroni and earlier releases do not have this route.
                            LOG.debug("no result of the login check from {}", url, failure);
                            return List.of();
                        });
    }

    @Override
    public List<String> hints() {
        return postgres.isPrimaryWithoutArchiving()
                ? List.of(
                        "WAL archiving is off. A replica is not a backup; see backups.md in the manual to set up point-in-time recovery.")
                : List.of();
    }
}
