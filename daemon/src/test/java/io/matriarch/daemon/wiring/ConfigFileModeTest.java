package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileModeTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "rwxr-xr-x | raft: {password: x}     | rw-r-----",
                "rwxr-xr-x | consul: {token: x}      | rw-r-----",
                "rwx------ | raft: {password: x}     | rw-r--r--",
                "rwxr-xr-x | scope: x # password: x  | rw-r--r--",
                "rwxr-xr-x | password_encryption: md5 | rw-r--r--"
            })
    void otherUsersCannotReadAPassword(String directoryMode, String text, String expected)
            throws IOException {
        assumeTrue(
                Files.getPosixFilePermissions(directory.getParent())
                        .contains(PosixFilePermission.OTHERS_EXECUTE));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(directoryMode));
        Path file = Files.writeString(directory.resolve("a.yml"), text);
        for (Path given : new Path[] {file, directory}) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            assertThat(ConfigFileMode.restrict(given)).hasSize(expected.endsWith("r--") ? 0 : 1);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo(expected);
        }
    }
}
