package io.matriarch.postgres.clone;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.clone.UnfinishedCopyTest.own;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WAL and tablespaces on other disks survive a rebuild, and files of others are not deleted. */
@Tag("real")
@Tag("long")
class ExternalDirectoriesTest {
    @TempDir Path base;

    private Node a;
    private Node b;
    private Path walOfA;
    private Path wal;

    @BeforeEach
    void createMembers() throws Exception {
        a = new Node(base, "a");
        b = new Node(base, "b");
        b.useSlots = false;
        walOfA = own(Files.createDirectory(base.toRealPath().resolve("disk-a"))).resolve("wal");
        wal = own(Files.createDirectory(base.toRealPath().resolve("disk-b"))).resolve("wal");
        a.initdbOptions = List.of("--auth=scram-sha-256", "--no-sync", "--waldir=" + walOfA);
    }

    @AfterEach
    void stopMembers() {
        b.close();
        a.close();
    }

    @Test
    void aDataDirectoryThatWasDeletedOrRenamedByHand() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        Path space = own(Files.createDirectory(b.home.resolve("space")));
        copyWith("--waldir=" + wal, tablespace(space));
        b.mustRun(cloneOfA());

        Standbys.stop(b, StopMode.IMMEDIATE);
        Path table = b.data().resolve(a.sql("SELECT pg_relation_filepath('t')")).toRealPath();
        delete(b.data());
        b.reopen();
        b.mustRun(cloneOfA());
        assertWalOnItsDisk();
        assertThat(b.sql("SELECT count(*) FROM t")).isEqualTo("9");
        assertThat(entries(saved(wal))).anyMatch(e -> e.toString().matches(".*/\\p{XDigit}{24}"));
        assertThat(saved(space).resolve(space.toRealPath().relativize(table))).exists();
        delete(saved(wal));
        delete(saved(space));

        Standbys.stop(b, StopMode.FAST);
        Path old = Files.move(b.data(), b.home.resolve("data.old"));
        List<Path> segments = entries(wal).stream().map(Path::getFileName).toList();
        b.mustRun(cloneOfA());
        assertWalOnItsDisk();
        assertThat(old.resolve("pg_wal").toRealPath()).isNotEqualTo(wal);
        assertThat(segments).allMatch(name -> Files.exists(old.resolve("pg_wal").resolve(name)));
    }

    @Test
    void aLinkWithoutAnOptionSurvivesFailuresAndCustomMethods() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        b.reopen();
        b.mustRun(cloneOfA());
        Standbys.stop(b, StopMode.FAST);
        Files.move(b.data().resolve("pg_wal"), wal);
        Files.createSymbolicLink(b.data().resolve("pg_wal"), wal);
        b.mustRun(reinitialize());
        assertWalOnItsDisk();

        useMethod("false");
        assertThat(b.run(reinitialize())).isInstanceOf(ActionResult.Failed.class);
        useMethod(
                "%s -c fast -N -h 127.0.0.1 -p %d -U replicator -D %s"
                        .formatted(Node.binaries().resolve("pg_basebackup"), a.port, b.data()));
        b.mustRun(cloneOfA());
        assertWalOnItsDisk();
    }

    @Test
    void filesOfTheArchiveCheckDoNotPreventAReinitialization() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        copyWith("--waldir=" + wal);
        b.mustRun(cloneOfA());
        own(Files.createFile(wal.resolve("matriarch_archive_checked_2")));
        own(Files.createFile(wal.resolve("pgsql_tmp_matriarch_segment.tmp")));
        own(Files.createDirectory(wal.resolve("pgsql_tmp_matriarch_backfill")));

        b.mustRun(reinitialize());

        assertWalOnItsDisk();
    }

    @Test
    void walWithoutAnOwnerFileIsMovedAside() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        own(Files.createDirectory(wal));
        Files.createFile(wal.resolve("000000010000000000000007"));
        copyWith("--xlogdir=" + wal);
        b.mustRun(cloneOfA());
        assertWalOnItsDisk();
        assertThat(entries(wal.getParent()))
                .anyMatch(other -> Files.exists(other.resolve("000000010000000000000007")));
    }

    @Test
    void filesOfOthersAreNeverDeleted() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        copyWith("--waldir=" + walOfA);
        assertRefused(cloneOfA(), walOfA);
        Files.deleteIfExists(walOfA.resolve("matriarch.owner"));
        assertRefused(cloneOfA(), walOfA);

        // A method that copies the link to the WAL of its source, and then fails.
        useMethod("sh -c 'cp -a %s %s; exit 1'".formatted(a.data(), b.data()));
        assertThat(b.run(cloneOfA())).isInstanceOf(ActionResult.Failed.class);
        assertThat(walOfA.resolve("000000010000000000000001")).exists();

        b.copyMethods.clear();
        Path space = own(Files.createDirectory(b.home.resolve("space")));
        copyWith(tablespace(space));
        b.mustRun(cloneOfA());
        Path other = Files.createDirectory(space.resolve("PG_11_201809051"));
        assertRefused(reinitialize(), space);
        assertThat(other).exists();
        assertThat(b.data().resolve("PG_VERSION")).as("refused before the deletion").exists();
    }

    @Test
    void aFailedBootstrapWhoseWalDirectoryCannotBeRenamed() throws Exception {
        own(Files.createDirectory(walOfA));
        Files.setPosixFilePermissions(
                walOfA.getParent(), PosixFilePermissions.fromString("r-x------"));
        a.postBootstrap = Optional.of("false");
        assertThat(a.run(new PostgresAction.Bootstrap())).isInstanceOf(ActionResult.Failed.class);
        // Root can rename the directory after all, and the link then follows it.
        Path link = a.home.resolve("data.failed/pg_wal");
        Files.delete(link);
        Files.createSymbolicLink(link, walOfA);
        a.postBootstrap = Optional.empty();
        a.mustRun(new PostgresAction.Bootstrap());
        assertThat(a.data().resolve("pg_wal").toRealPath()).isEqualTo(walOfA);

        Standbys.stop(a, StopMode.FAST);
        delete(a.data());
        String segment = "0000000100000007000000A1";
        Files.createFile(walOfA.resolve(segment));
        boolean renamed = a.run(new PostgresAction.Bootstrap()).succeeded();
        assertThat((renamed ? saved(walOfA) : walOfA).resolve(segment)).exists();
        Files.setPosixFilePermissions(
                walOfA.getParent(), PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void aReinitializationDeletesOnlyWal() throws Exception {
        a.mustRun(new PostgresAction.Bootstrap());
        copyWith("--waldir=" + wal);
        b.mustRun(cloneOfA());
        Path dump = Files.createFile(wal.resolve("matriarch.dump"));
        assertRefused(reinitialize(), wal);
        Files.delete(dump);

        Files.writeString(wal.resolve("pgsql_tmp.matriarch_probe"), "");
        b.mustRun(reinitialize());
        assertWalOnItsDisk();
        assertThat(entries(wal.getParent())).containsExactly(wal);
    }

    private static Path saved(Path directory) throws IOException {
        return entries(directory.getParent()).stream()
                .filter(other -> other.toString().startsWith(directory + ".saved-"))
                .findFirst()
                .orElseThrow();
    }

    /** Creates a tablespace with a table, and returns the option that maps it. */
    private String tablespace(Path mapped) throws Exception {
        Path original = own(Files.createDirectory(a.home.resolve("space")));
        a.sql("CREATE TABLESPACE far LOCATION '" + original + "'");
        a.sql("CREATE TABLE t TABLESPACE far AS SELECT generate_series(1, 9)");
        return "--tablespace-mapping=" + original + "=" + mapped;
    }

    private void copyWith(String... options) {
        List<String> all = new ArrayList<>(List.of("--checkpoint=fast", "--no-sync"));
        all.addAll(List.of(options));
        b.copyOptions = all;
        b.reopen();
    }

    private void useMethod(String command) {
        b.copyMethods.put("custom", Map.of("command", command, "no_params", true));
        b.reopen();
    }

    private PostgresAction cloneOfA() {
        return new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream());
    }

    private PostgresAction reinitialize() {
        return new PostgresAction.Reinitialize(
                a.member(Role.PRIMARY), false, a.upstream(), "reinit");
    }

    private void assertRefused(PostgresAction action, Path directory) {
        assertThat(b.run(action))
                .isInstanceOfSatisfying(
                        ActionResult.Failed.class,
                        failed ->
                                assertThat(failed.reason())
                                        .contains(directory + "\" contains files"));
    }

    private void assertWalOnItsDisk() throws IOException {
        assertThat(b.data().resolve("pg_wal").toRealPath()).isEqualTo(wal);
        eventually().until(() -> Standbys.status(b).streaming());
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void delete(Path directory) throws Exception {
        assertThat(new ProcessBuilder("rm", "-r", directory.toString()).start().waitFor()).isZero();
    }
}
