package io.matriarch.chains;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Commit;
import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each check passes on a healthy cluster, and finds the damage that it is meant to find. */
@Tag("real")
@Tag("long")
class ChecksTest {
    @RegisterExtension final TestCluster members = new TestCluster();

    private ChainCluster cluster;
    private Node primary;
    private Node standby;

    @Test
    void eachCheckFindsPlantedDamage() throws Exception {
        cluster = new ChainCluster(members, Mode.SYNCHRONOUS, Software.current());
        primary = members.awaitHealthy();
        standby = members.others(primary).getFirst();
        primary.execute("insert into commits values ('kept')");
        new Checks(cluster, primary, Checks.PATIENCE).all(List.of(commit("kept")));

        missPageChanges();
        missIndexEntry();
        loseArchivedSegment();
        String backwards = "1\t0/5000000\tfirst\n2\t0/4000000\tsecond\n";
        Files.writeString(standby.dataDirectory().resolve("pg_wal/00000009.history"), backwards);
        Files.writeString(cluster.repository.archive().resolve("00000009.history"), backwards);
        Checks checks = new Checks(cluster, primary, Duration.ofSeconds(3));

        assertThatThrownBy(() -> checks.all(List.of(commit("kept"), commit("lost"))))
                .hasMessageContaining("1 commits of " + primary.name() + " (timeline 1) are lost")
                .hasMessageFindingMatch("\"pages\" has 1000 rows .* on " + standby.name() + ", but")
                .hasMessageFindingMatch("amcheck failed on " + primary.name() + ".*commits_pkey")
                .hasMessageContaining("the archive lacks 00000001")
                .hasMessageContaining(standby.name() + "/pg_wal/00000009.history\" is not in order")
                .hasMessageFindingMatch("repository/.*/00000009.history\" is not in order")
                .hasMessageFindingMatch("\"filler\" has 0 rows .* on the restored server");

        cluster.repository.goAway();
        assertThat(checks.incompleteArchive()).anyMatch(line -> line.contains("does not drain"));
        assertThat(checks.wrongRestore()).singleElement().asString().contains("does not recover");
    }

    private Commit commit(String id) {
        return new Commit(id, primary.name(), 1, 0, 0);
    }

    /** The standby gets back an older file, whose pages have valid checksums. */
    private void missPageChanges() throws Exception {
        Path file =
                standby.dataDirectory()
                        .resolve(standby.value("select pg_relation_filepath('pages')"));
        restartpoint();
        byte[] older = Files.readAllBytes(file);
        primary.execute("update pages set version = -1 where id = 7");
        restartpoint();
        standby.stop();
        Files.write(file, older);
        standby.start();
        members.awaitHealthy();
    }

    private void restartpoint() throws Exception {
        primary.execute("checkpoint");
        assertThat(cluster.lagging(primary, List.of(standby), Checks.PATIENCE)).isEmpty();
        standby.execute("checkpoint");
    }

    private void missIndexEntry() throws Exception {
        String ready = "update pg_index set indisready = %s where indrelid = 'commits'::regclass";
        primary.execute("alter table commits disable trigger update_page");
        primary.execute(ready.formatted(false));
        primary.execute("insert into commits values ('not indexed')");
        primary.execute(ready.formatted(true));
    }

    private void loseArchivedSegment() throws Exception {
        primary.execute("insert into filler values (1)");
        assertThat(new Checks(cluster, primary, Checks.PATIENCE).incompleteArchive()).isEmpty();
        Files.delete(cluster.repository.segmentFiles().getLast());
    }
}
