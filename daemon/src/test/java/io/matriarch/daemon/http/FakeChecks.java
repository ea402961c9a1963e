package io.matriarch.daemon.http;

import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Checks whose results the test sets. */
final class FakeChecks implements MemberChecks {
    volatile Optional<String> restartError = Optional.empty();
    volatile List<String> hints = List.of();
    volatile List<LoginRejection> rejections = List.of();
    volatile Map<String, AlteredSettings> settings = Map.of("pg1", new AlteredSettings(Map.of()));

    @Override
    public Optional<String> restartError() {
        return restartError;
    }

    @Override
    public List<LoginRejection> rejectedLogins(Predicate<String> servers) {
        return rejections.stream().filter(it -> servers.test(it.server())).toList();
    }

    @Override
    public CompletionStage<List<LoginRejection>> rejectedLogins(
            ClusterView view, List<String> servers) {
        return CompletableFuture.completedFuture(rejectedLogins(servers::contains));
    }

    @Override
    public Optional<AlteredSettings> alteredSettings() {
        return Optional.ofNullable(settings.get("pg1"));
    }

    @Override
    public CompletionStage<Map<String, AlteredSettings>> alteredSettings(ClusterView view) {
        return CompletableFuture.completedFuture(settings);
    }

    @Override
    public CompletionStage<Void> refreshBackups() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<String> hints() {
        return hints;
    }
}
