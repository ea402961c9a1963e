package io.matriarch.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.UpgradePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradePackageTest {
    private static final String PAGE = "x".repeat(8192);
    private static final String CHANGED = "y".repeat(8192);
    private static final String ZEROS = "\0".repeat(8192);
    private static final PackageWriter.Header HEADER =
            new PackageWriter.Header("7000000000", new Lsn(4096), "1");
    private static final String SPACED = "pg_tblspc/9/PG_13_1/5/400";

    @TempDir Path root;

    @BeforeEach
    void upgradeTheLeader() throws IOException {
        for (String data : List.of("old", "new", "standby")) {
            Path space =
                    Files.createDirectories(
                            root.resolve(data.equals("standby") ? "standby-space" : "space"));
            Files.createSymbolicLink(
                    Files.createDirectories(root.resolve(data + "/pg_tblspc")).resolve("9"), space);
        }
        link("base/5/100", "base/5/100", PAGE + ZEROS);
        link("base/5/100.1", "base/5/100.1", ZEROS);
        link("base/5/100_fsm", "base/5/100_fsm", PAGE);
        link("base/5/200", "base/6/201", PAGE);
        link("base/5/300", "base/5/300", PAGE);
        link(SPACED, "pg_tblspc/9/PG_14_1/5/400", PAGE);
        write("new/base/5/300_init", "");
        write("new/global/pg_control", "new control");
        write("new/pg_wal/CHECKPOINT", "needed");
        write("new/pg_wal/RECYCLED", "not needed");
        write("new/pg_replslot/node2/state", "the leader's");
        write("new/postgresql.conf", "the leader's");
        link("base/7/500", "base/7/500", PAGE);
        FileManifest.record(root.resolve("old"), 13, root.resolve("manifest"));
        write("old/base/7/500", CHANGED);
        write("new/pg_replslot/feed/state", "logical");
        UpgradePlan plan =
                new UpgradePlan(
                        "id", "node1", Optional.empty(), List.of(), "/bin", "7000000000", 13, 14);
        new PackageWriter(
                        root.resolve("old"),
                        root.resolve("new"),
                        plan,
                        FileManifest.read(root.resolve("old"), root.resolve("manifest")),
                        "CHECKPOINT",
                        List.of("feed"))
                .write(HEADER, root.resolve("package"));

        for (String path : List.of("base/5/100", "base/5/200", "base/7/500", SPACED)) {
            write("standby/" + path, PAGE);
        }
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }

    private void link(String oldPath, String newPath, String text) throws IOException {
        write("old/" + oldPath, text);
        Files.createDirectories(root.resolve("new/" + newPath).getParent());
        Files.createLink(root.resolve("new/" + newPath), root.resolve("old/" + oldPath));
    }

    private Optional<String> unpack(PackageWriter.Header own) throws IOException {
        return new PackageReader(root.resolve("standby"), root.resolve("built"))
                .unpack(Files.newInputStream(root.resolve("package")), own);
    }

    private boolean isLinked(String built, String own) throws IOException {
        return Files.isSameFile(root.resolve("built/" + built), root.resolve("standby/" + own));
    }

    @Test
    void linksTheStandbysOwnFilesAndCopiesTheRest() throws IOException {
        assertThat(unpack(HEADER)).isEmpty();

        assertThat(isLinked("base/5/100", "base/5/100")).isTrue();
        assertThat(isLinked("base/6/201", "base/5/200")).isTrue();
        assertThat(isLinked("pg_tblspc/9/PG_14_1/5/400", SPACED)).isTrue();
        assertThat(root.resolve("standby-space/PG_14_1/5/400")).exists();
        assertThat(root.resolve("built/base/5").toFile().list()).containsOnly("100", "300_init");
        assertThat(root.resolve("built/global/pg_control")).hasContent("new control");
        assertThat(root.resolve("built/pg_wal").toFile().list()).containsOnly("CHECKPOINT");
        assertThat(root.resolve("built/pg_replslot").toFile().list()).containsOnly("feed");
        assertThat(root.resolve("built/base/7/500")).hasContent(CHANGED);
        assertThat(root.resolve("standby/base/7/500")).hasContent(PAGE);
        assertThat(root.resolve("built/postgresql.conf")).doesNotExist();
    }

    @Test
    void refusesAFileOfAnotherLength() throws IOException {
        write("standby/base/5/100", PAGE + PAGE);
        assertThat(unpack(HEADER))
                .contains("its file \"base/5/100\" has another length than the leader's");
    }

    @Test
    void refusesAMissingFile() throws IOException {
        Files.delete(root.resolve("standby/" + SPACED));
        assertThat(unpack(HEADER)).contains("it has no file \"" + SPACED + "\"");
    }

    @Test
    void refusesAnotherCheckpointOrChecksumSetting() throws IOException {
        assertThat(unpack(new PackageWriter.Header("7000000000", new Lsn(2048), "1")).orElseThrow())
                .contains("shutdown checkpoint");
        assertThat(unpack(new PackageWriter.Header("7000000000", new Lsn(4096), "0")).orElseThrow())
                .contains("checksum setting");
        assertThat(root.resolve("built")).doesNotExist();
    }

    @Test
    void detectsADamagedPackage() throws IOException {
        byte[] bytes = Files.readAllBytes(root.resolve("package"));
        bytes[bytes.length - 6] ^= 1;
        Files.write(root.resolve("package"), bytes);
        assertThatThrownBy(() -> unpack(HEADER)).isInstanceOf(IOException.class);
    }
}
