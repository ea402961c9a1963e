package io.matriarch.postgres.server;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.DoomedMember;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.spi.Snapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mark of unfinished work ends with its reason: what is in use is never taken for a rest. */
@Tag("real")
class OutlivedMarkTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void aNewClusterThatWasLedIsNoRestOfABootstrap() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            UnfinishedCopy mark = leftBy(a, UnfinishedCopy.Work.BOOTSTRAP);
            a.observe();
            assertThat(mark.leftBehind()).as("before anybody relies on it").isTrue();
            seen(a, Optional.empty(), Optional.of("a"));
            a.observe();
            assertThat(a.home.resolve("data.unfinished")).doesNotExist();
            killed(a);
            assertThat(a.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.PRESENT);
            a.mustRun(new PostgresAction.StartPrimary(LIMIT));
        }
    }

    @Test
    void dataWhoseIdentifierIsTheClustersAreNoRest() throws Exception {
        bootstrapKilledInItsScript();
        try (Node a = new Node(base, "a")) {
            Optional<String> id = a.observe().systemId();
            killed(a);
            assertThat(a.observe().dataDirectory())
                    .as("before anybody relies on it")
                    .isEqualTo(LocalState.DataDirectory.EMPTY);
            seen(a, id, Optional.empty());
            assertThat(a.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.PRESENT);
        }
    }

    @Test
    void aCopyWhoseServerOpenedIsWhole() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            UnfinishedCopy mark = leftBy(a, UnfinishedCopy.Work.COPY);
            assertThat(mark.leftBehind()).isTrue();
            a.observe();
            assertThat(mark.leftBehind()).isFalse();
            killed(a);
            assertThat(a.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.PRESENT);
        }
    }

    /** As a daemon leaves it that is killed before the last step of its work. */
    private static UnfinishedCopy leftBy(Node node, UnfinishedCopy.Work work) {
        ServerParts parts = new ServerParts(node);
        parts.memberFiles.unfinished().begin(work);
        return parts.memberFiles.unfinished();
    }

    private void bootstrapKilledInItsScript() throws Exception {
        if (!Node.PREFIX.isEmpty()) {
            Files.setOwner(
                    base,
                    base.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("postgres"));
        }
        Process doomed = DoomedMember.bootstraps(base, "a", "sleep 60");
        Path output = base.resolve("a/server.log");
        eventually()
                .until(
                        () ->
                                Files.exists(output)
                                        && Files.readString(output).contains("ready to accept"));
        doomed.destroyForcibly().waitFor();
    }

    private static void killed(Node node) {
        ServerProcess server = node.postmaster();
        server.kill();
        eventually().until(() -> !server.alive());
    }

    private static void seen(Node node, Optional<String> initialize, Optional<String> leader) {
        node.apply(
                Settings.defaults(),
                Optional.of(
                        new ClusterView(
                                initialize,
                                Optional.empty(),
                                Optional.empty(),
                                leader,
                                new TreeMap<>(Map.of(node.name, node.member(Role.PRIMARY))),
                                Optional.empty(),
                                Optional.empty(),
                                SyncState.NONE,
                                Optional.empty(),
                                Optional.empty(),
                                ClusterStatus.NONE,
                                Map.of(),
                                Snapshot.empty(0))));
    }
}
