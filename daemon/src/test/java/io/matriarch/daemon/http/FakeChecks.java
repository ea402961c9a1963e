package io.matriarch.daemon.http;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LoginRejection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Checks whose results the test sets. */
final class FakeChecks implements MemberChecks {
    volatile Optional<String> restartError = Optional.empty();
    volatile List<String> hints = List.of();
    volatile List<LoginRejection> rejections = List.of();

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
    public List<String> hints() {
        return hints;
    }
}
