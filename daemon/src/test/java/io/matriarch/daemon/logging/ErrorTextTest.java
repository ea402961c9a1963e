package io.matriarch.daemon.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ErrorTextTest {
    @Test
    void namesTheReasonOfAFileError() {
        assertThat(ErrorText.of(new AccessDeniedException("/a")))
                .isEqualTo("permission denied (/a)");
        assertThat(ErrorText.of(new NoSuchFileException("/a")))
                .isEqualTo("no such file or directory (/a)");
    }

    @Test
    void skipsWrappersThatHaveNoMessageOfTheirOwn() {
        IOException full = new IOException("No space left on device");
        assertThat(ErrorText.of(new ExecutionException(full))).isEqualTo(full.getMessage());
        assertThat(ErrorText.of(new IOException("own text", full))).isEqualTo("own text");
        assertThat(ErrorText.of(new ExecutionException(new TimeoutException())))
                .isEqualTo("timed out");
    }
}
