package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose names do not fit into application_name become synchronous standbys. */
@Tag("real")
@Tag("long")
class LongMemberNameTest {
    @TempDir Path base;

    @Test
    void onlyTheNamedStandbyIsSynchronous() throws Exception {
        String prefix = "n".repeat(63);
        try (Node a = node("a");
                Node b = node(prefix + "1");
                Node c = node(prefix + "2");
                Node d = node("z\u00fcrich")) {
            a.mustRun(new PostgresAction.Bootstrap());
            List.of(b, c, d).forEach(standby -> Standbys.cloneFrom(a, standby));
            new Cluster(a).with(b).with(c).with(d).apply(a, Map.of("synchronous_mode", true));
            StandbyNames names = StandbyNames.all(List.of(c.name, d.name));
            a.ports().actions().awaitStandbys(names);
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(Standbys.status(a).synchronous().streaming())
                                            .extracting(Standby::name, Standby::state)
                                            .containsExactlyInAnyOrder(
                                                    tuple(b.name, "async"),
                                                    tuple(c.name, "sync"),
                                                    tuple(d.name, "sync")));
            PostgresStatus status = Standbys.status(a);
            assertThat(status.synchronous().names()).isEqualTo(names);
            assertThat(status.senders())
                    .extracting(sender -> sender.get("application_name"))
                    .containsExactlyInAnyOrder(b.name, c.name, d.name);
            a.sql("CREATE TABLE t ()");
        }
    }

    private Node node(String name) throws Exception {
        Node node = new Node(base, name, "n" + Integer.toHexString(name.hashCode()));
        node.useSlots = false;
        node.reopen();
        return node;
    }
}
