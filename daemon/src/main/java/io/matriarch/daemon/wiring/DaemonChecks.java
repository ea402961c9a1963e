package io.matriarch.daemon.wiring;

import io.matriarch.daemon.http.MemberChecks;
import io.matriarch.engine.api.LoginCheckDocument;
import io.matriarch.engine.api.SettingsCheckDocument;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Member;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.restore.BackupMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the checks of the REST API to the local PostgreSQL and to the other members. */
record DaemonChecks(LocalPostgres postgres, BackupMonitor backups, Supplier<RestClient> client)
        implements MemberChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DaemonChecks.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long LISTING_WAIT_SECONDS = 2;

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
        return askAll(
                        view,
                        "/login-check",
                        Map.of("servers", servers),
                        it -> it.read(LoginCheckDocument.class).map(LoginCheckDocument::rejections))
                .thenApply(found -> found.values().stream().flatMap(List::stream).toList());
    }

    @Override
    public Optional<AlteredSettings> alteredSettings() {
        return postgres.alteredSettings();
    }

    @Override
    public CompletionStage<Map<String, AlteredSettings>> alteredSettings(ClusterView view) {
        return askAll(
                view,
                "/settings-check",
                Map.of(),
                it -> it.read(SettingsCheckDocument.class).map(SettingsCheckDocument::settings));
    }

    /** Patroni and earlier releases do not have these routes, and are left out. */
    private <T> CompletionStage<Map<String, T>> askAll(
            ClusterView view,
            String path,
            Map<String, Object> body,
            Function<RestResponse, Optional<T>> reader) {
        Map<String, T> results = new ConcurrentSkipListMap<>();
        List<CompletableFuture<?>> requests = new ArrayList<>();
        for (Member member : view.members().values()) {
            if (member.apiUrl().isEmpty()) {
                continue;
            }
            requests.add(
                    client.get()
                            .sendAsync(
                                    "POST",
                                    member.apiUrl().get(),
                                    path,
                                    Optional.of(Json.compact(body)),
                                    TIMEOUT)
                            .thenApply(reader)
                            .thenAccept(
                                    read -> read.ifPresent(it -> results.put(member.name(), it)))
                            .exceptionally(
                                    failure -> {
                                        LOG.debug(
                                                "no result of {} from {}",
                                                path,
                                                member.name(),
                                                failure);
                                        return null;
                                    }));
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results);
    }

    @Override
    public CompletionStage<Void> refreshBackups() {
        return backups.refresh().completeOnTimeout(null, LISTING_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public List<String> hints() {
        return postgres.primaryArchives()
                .map(
                        archives -> {
                            if (!archives) {
                                return List.of(
                                        "WAL archiving is off. A replica is not a backup; see backups.md in the manual to set up point-in-time recovery.");
                            }
                            return backups.canList()
                                    ? List.<String>of()
                                    : List.of(
                                            "WAL archiving is on, but Matriarch cannot tell whether there is a backup. That needs pgBackRest or Barman in restore.tool; see backups.md in the manual.");
                        })
                .orElse(List.of());
    }
}
