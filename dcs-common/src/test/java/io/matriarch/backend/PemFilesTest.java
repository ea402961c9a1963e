package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.DcsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files that are not named, missing or spoilt. Good ones meet real servers in the backends' tests.
 */
class PemFilesTest {
    @TempDir Path folder;

    @Test
    void withoutFilesNobodyIsShownAndTheJdkSaysWhomToTrust()
            throws IOException, GeneralSecurityException {
        PemFiles none = new PemFiles(Optional.empty(), Optional.empty(), Optional.empty());
        assertThat(none.identity().getClientAliases("RSA", null)).isNull();
        assertThat(none.trust().getAcceptedIssuers()).isNotEmpty();
    }

    @Test
    void anEmptyAuthorityIsNoReasonToTrustOthers() throws IOException {
        Path empty = Files.createFile(folder.resolve("ca.pem"));
        PemFiles files = new PemFiles(Optional.of(empty), Optional.empty(), Optional.empty());
        assertThatThrownBy(() -> PemFiles.usable("etcd", files::trust))
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContainingAll("TLS files for etcd", "ca.pem");
    }

    @Test
    void aFileThatAppearsIsAChange() throws IOException {
        Path own = folder.resolve("own.pem");
        PemFiles files = new PemFiles(Optional.empty(), Optional.of(own), Optional.empty());
        List<FileTime> before = files.times();
        assertThat(files.times()).isEqualTo(before);
        Files.createFile(own);
        assertThat(files.times()).isNotEqualTo(before);
    }
}
