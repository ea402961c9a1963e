package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FailuresTest {
    @Test
    void keepsAMessageThatHasAReason() {
        assertThat(Failures.reason(new IOException("Broken pipe"))).isEqualTo("Broken pipe");
        assertThat(Failures.reason(new FileSystemException("/a", null, "Read-only file system")))
                .isEqualTo("/a: Read-only file system");
    }

    @Test
    void addsTheSystemErrorToABarePath() {
        assertThat(Failures.reason(new NoSuchFileException("/a")))
                .isEqualTo("/a: No such file or directory");
        assertThat(Failures.reason(new AccessDeniedException("/a")))
                .isEqualTo("/a: Permission denied");
        assertThat(Failures.reason(new DirectoryNotEmptyException("/a")))
                .isEqualTo("/a: Directory not empty");
    }

    @Test
    void unwrapsExceptionsThatOnlyRepeatTheirCause() {
        IOException cause = new AccessDeniedException("/a");
        assertThat(Failures.reason(new ExecutionException(new UncheckedIOException(cause))))
                .isEqualTo("/a: Permission denied");
    }

    @Test
    void explainsExceptionsWithoutAUsefulMessage() {
        assertThat(Failures.reason(new TimeoutException())).isEqualTo("timed out");
        assertThat(Failures.reason(new MalformedInputException(1)))
                .isEqualTo("the text is not valid UTF-8");
        assertThat(Failures.reason(new IllegalStateException())).isEqualTo("IllegalStateException");
    }
}
