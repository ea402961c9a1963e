package io.matriarch.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ErrorTextTest {
    @Test
    void explainsFileErrorsWhoseMessageIsOnlyAPath() {
        assertThat(ErrorText.of(new NoSuchFileException("/ca.pem")))
                .isEqualTo("/ca.pem: No such file or directory");
        assertThat(ErrorText.of(new AccessDeniedException("/ca.pem")))
                .isEqualTo("/ca.pem: Permission denied");
        assertThat(ErrorText.of(new FileSystemException("/a", null, "Read-only file system")))
                .isEqualTo("/a: Read-only file system");
    }

    @Test
    void skipsWrappersWithoutAMessageOfTheirOwn() {
        IOException full = new IOException("No space left on device");
        assertThat(ErrorText.of(new ExecutionException(full))).isEqualTo("No space left on device");
        assertThat(ErrorText.of(new IOException("could not write", full)))
                .isEqualTo("could not write");
    }

    @Test
    void explainsNetworkErrorsWithoutAMessage() {
        assertThat(ErrorText.of(new ConnectException().initCause(new ClosedChannelException())))
                .isEqualTo("could not connect");
        assertThat(ErrorText.of(new ConnectException().initCause(new UnresolvedAddressException())))
                .isEqualTo("could not resolve host name");
        assertThat(ErrorText.of(new TimeoutException())).isEqualTo("timed out");
    }

    @Test
    void usesTheClassNameOnlyAsALastResort() {
        assertThat(ErrorText.of(new MalformedInputException(1)))
                .isEqualTo("the text is not valid UTF-8");
        assertThat(ErrorText.of(new IllegalStateException())).isEqualTo("IllegalStateException");
    }
}
