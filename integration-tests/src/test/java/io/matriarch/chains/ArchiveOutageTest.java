package io.matriarch.chains;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.OldRelease;
import io.matriarch.election.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A long outage of the repository, and upgrades of clusters in which release 0.4.0 left work. */
@Tag("real")
@Tag("long")
class ArchiveOutageTest {
    /** So much that the checkpoints and restartpoints remove the older segments from pg_wal. */
    private static final String REMOVE_OLD_WAL =
            "write-wal=288,checkpoint,catch-up,restartpoint,write-wal=16,checkpoint,catch-up,restartpoint";

    /** Where release 0.4.0 keeps the segments that a former primary has not archived. */
    private static final String UNARCHIVED = "pg_wal/matriarch_unarchived";

    /** Where release 0.4.0 keeps the segments that a new primary has received as a standby. */
    private static final String LINKS = "pg_wal/pgsql_tmp_matriarch_backfill/links";

    @RegisterExtension final TestCluster members = new TestCluster();

    @Test
    void theArchiveHasNoGapAfterThePrimaryIsLostInAnOutage() throws Exception {
        ChainCluster cluster = new ChainCluster(members, Mode.SYNCHRONOUS, Software.selected());
        try (ChainRunner runner = new ChainRunner(cluster)) {
            int megabytes = Integer.getInteger("outage.megabytes", 2048);
            run(runner, "repository-away,write-wal=" + megabytes);
            run(runner, "checkpoint,catch-up,restartpoint,lose-host=primary,pause=2,checkpoint");
            runner.finish();
        }
    }

    @Test
    void theStagedSegmentsOfTheLastReleaseReachTheArchive() throws Exception {
        ChainCluster cluster =
                new ChainCluster(members, Mode.SYNCHRONOUS, Software.of(OldRelease.SEVENTH));
        try (ChainRunner runner = new ChainRunner(cluster)) {
            run(runner, "repository-away," + REMOVE_OLD_WAL);
            run(runner, "switchover=former,catch-up," + REMOVE_OLD_WAL);
            Path copies = runner.member(Role.FORMER).dataDirectory().resolve(UNARCHIVED);
            Path links = runner.member(Role.PRIMARY).dataDirectory().resolve(LINKS);
            // Each directory becomes the only source of some segments, so both must be drained.
            for (String segment : segments(links)) {
                Files.deleteIfExists(copies.resolve(segment));
                Files.deleteIfExists(copies.resolve("archive_status/" + segment + ".ready"));
            }
            assertIsOnlySource(cluster, copies);
            assertIsOnlySource(cluster, links);

            cluster.upgrade();

            runner.finish();
        }
    }

    private static void assertIsOnlySource(ChainCluster cluster, Path directory)
            throws IOException {
        List<String> staged = new ArrayList<>(segments(directory));
        staged.removeAll(cluster.repository.walNames());
        for (Node node : cluster.nodes()) {
            staged.removeAll(segments(node.dataDirectory().resolve("pg_wal")));
        }
        assertThat(staged).as("segments that only %s has", directory).isNotEmpty();
    }

    private static List<String> segments(Path directory) throws IOException {
        return Repository.list(directory).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("[0-9A-F]{24}"))
                .toList();
    }

    /** The former primary's checkpointer no longer advances the minimum recovery point. */
    @Test
    void aFormerPrimaryOfTheLastReleaseIsRewoundCompletely() throws Exception {
        ChainCluster cluster =
                new ChainCluster(members, Mode.ASYNCHRONOUS, Software.of(OldRelease.SEVENTH));
        try (ChainRunner runner = new ChainRunner(cluster)) {
            for (int attempt = 0; cluster.handovers() == 0; attempt++) {
                assertThat(attempt)
                        .as("crashes without a handover")
                        .isLessThan(FixedChain.ATTEMPTS);
                run(runner, FixedChain.HANDOVER);
            }

            cluster.upgrade();

            run(runner, FixedChain.REWIND_OF_THE_FORMER_PRIMARY);
            runner.finish();
            assertThat(cluster.rewinds()).as("rewinds").isEqualTo(2);
        }
    }

    private static void run(ChainRunner runner, String events) throws Exception {
        runner.run(Chain.events(events));
        assertThat(runner.skipped()).as("skipped events").isEmpty();
    }
}
