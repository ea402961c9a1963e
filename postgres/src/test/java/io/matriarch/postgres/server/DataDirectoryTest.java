package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.postgres.os.ProcFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final int ME = ProcFs.ownUser();
    private static final int ANOTHER = ME + 1;

    @TempDir Path base;

    @Test
    void anEmptyDirectoryOfAnotherUserMakesRoom() throws Exception {
        Path data = Files.createDirectory(base.resolve("data"));
        new DataDirectory(data).replaceIfForeign(ME);
        assertThat(data).exists();
        new DataDirectory(data).replaceIfForeign(ANOTHER);
        assertThat(data).doesNotExist();
        new DataDirectory(data).replaceIfForeign(ANOTHER);
    }

    @Test
    void whatHoldsSomethingOrLiesBehindALinkStays() throws Exception {
        Path data = Files.createDirectory(base.resolve("data"));
        Path link = Files.createSymbolicLink(base.resolve("link"), data);
        assertThatThrownBy(() -> new DataDirectory(link).replaceIfForeign(ANOTHER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is owned by")
                .hasMessageContaining("run: chown ")
                .hasMessageEndingWith(data.toRealPath().toString());
        Files.createFile(data.resolve("something"));
        new DataDirectory(data).replaceIfForeign(ANOTHER);
        assertThat(data.resolve("something")).exists();
    }

    @Test
    void theVolumeBehindALinkKeepsTheNextData() throws Exception {
        Path volume = Files.createDirectory(base.resolve("volume"));
        Path link = Files.createSymbolicLink(base.resolve("link"), volume);
        Files.createDirectory(volume.resolve("base"));
        new DataDirectory(link).remove();
        assertThat(link).isSymbolicLink();
        assertThat(volume).isEmptyDirectory();

        new DataDirectory(link).checkLink();
        Files.delete(volume);
        assertThatThrownBy(() -> new DataDirectory(link).checkLink())
                .hasMessageContaining(link + " is a link to " + volume)
                .hasMessageContaining("mount its volume");
    }

    @Test
    void theDaemonsScratchFilesAreNoData() throws Exception {
        DataDirectory directory = new DataDirectory(base);
        Path reserve = Files.createFile(base.resolve("matriarch.reserve.1"));
        Files.createFile(base.resolve("pgsql_tmp.matriarch_probe"));
        Path other = Files.createFile(base.resolve("postgresql.conf"));
        directory.removeScratchFiles();
        assertThat(reserve).exists();

        Files.delete(other);
        assertThat(directory.empty()).isTrue();
        directory.removeScratchFiles();
        assertThat(base).isEmptyDirectory();
        new DataDirectory(base.resolve("missing")).removeScratchFiles();
    }

    @Test
    void whatWasFoundOnAVolumeIsNotRemoved() throws Exception {
        Path remains = Files.createDirectory(base.resolve("lost+found"));
        Path file = Files.createFile(remains.resolve("#12"));
        assertThatThrownBy(() -> new DataDirectory(base).removeLostAndFound())
                .hasMessageEndingWith("run: rmdir " + remains);
        Files.delete(file);
        new DataDirectory(base).removeLostAndFound();
        assertThat(remains).doesNotExist();
    }
}
