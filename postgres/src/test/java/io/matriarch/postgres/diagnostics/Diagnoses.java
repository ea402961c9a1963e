package io.matriarch.postgres.diagnostics;

import static io.matriarch.postgres.Standbys.eventually;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Steps that the tests of diagnostics share. */
final class Diagnoses {
    private Diagnoses() {}

    static Node node(Path base, String name) throws IOException {
        Node node = new Node(base, name);
        node.useSlots = false;
        node.parameters.put("autovacuum", "off");
        node.parameters.put("wal_retrieve_retry_interval", "200ms");
        node.reopen();
        return node;
    }

    /** The limit is two seconds, with a margin for a loaded machine. */
    static ServerDiagnostics diagnose(Node node) {
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        node.postgres.diagnose(List.of(), result::complete);
        return result.orTimeout(4, TimeUnit.SECONDS).join();
    }

    /** As in the daemon, where the HA loop observes between the diagnoses. */
    static ServerDiagnostics observeAndDiagnose(Node node) {
        node.observe();
        return diagnose(node);
    }

    static <T> T awaitPresent(Node node, Function<ServerDiagnostics, Optional<T>> part) {
        return eventually()
                .until(() -> part.apply(observeAndDiagnose(node)), Optional::isPresent)
                .orElseThrow();
    }

    static <T> void awaitEmpty(Node node, Function<ServerDiagnostics, Optional<T>> part) {
        eventually().until(() -> part.apply(observeAndDiagnose(node)), Optional::isEmpty);
    }

    /** Restarts the daemon with another value for one component of {@link PostgresConfig}. */
    static void reopenWith(Node node, String component, Object value) throws Exception {
        RecordComponent[] components = PostgresConfig.class.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    components[i].getName().equals(component)
                            ? value
                            : components[i].getAccessor().invoke(node.config());
        }
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        PostgresConfig changed = PostgresConfig.class.getConstructor(types).newInstance(values);
        node.effective = () -> changed;
        node.reopen();
    }
}
