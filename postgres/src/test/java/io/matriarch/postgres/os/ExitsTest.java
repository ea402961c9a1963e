package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExitsTest {
    private final Exits exits = new Exits(Optional.of(Node.GUARDIAN.getParent()));
    private Process process;

    @BeforeEach
    void start() throws IOException {
        Assumptions.assumeTrue(Files.isExecutable(Node.GUARDIAN), "no C compiler here");
        process = new ProcessBuilder("sleep", "60").start();
    }

    @AfterEach
    void end() {
        exits.close();
        if (process != null) {
            process.destroyForcibly();
        }
    }

    private ServerProcess server() {
        return ServerProcess.of(process.pid()).orElseThrow();
    }

    private static boolean comes(CountDownLatch news) throws InterruptedException {
        return news.await(60, TimeUnit.SECONDS);
    }

    /** To whoever asked, and also if it came before the question. */
    @Test
    void anEndIsTold() throws Exception {
        CountDownLatch both = new CountDownLatch(2);
        ServerProcess server = server();
        assertThat(exits.await(server, both::countDown)).isTrue();
        assertThat(exits.await(server, both::countDown)).isTrue();
        assertThat(both.await(300, TimeUnit.MILLISECONDS)).as("it lives").isFalse();
        process.destroyForcibly().waitFor();
        assertThat(comes(both)).isTrue();

        CountDownLatch late = new CountDownLatch(1);
        assertThat(exits.await(server, late::countDown)).isTrue();
        assertThat(comes(late)).isTrue();
    }

    @Test
    void whoeverWaitsHearsThatNobodyWatches() throws Exception {
        CountDownLatch lost = new CountDownLatch(1);
        assertThat(exits.await(server(), lost::countDown)).isTrue();
        ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/matriarch-watch"))
                .forEach(ProcessHandle::destroyForcibly);
        assertThat(comes(lost)).isTrue();
        assertThat(process.isAlive()).isTrue();
        assertThat(exits.await(server(), () -> {})).as("again at once").isFalse();
    }

    @Test
    void withoutTheProgramNobodyIsTold() {
        Exits none = new Exits(Optional.of(Node.GUARDIAN.resolveSibling("nowhere")));
        assertThat(none.await(server(), () -> {})).isFalse();
        assertThat(new Exits(Optional.empty()).await(server(), () -> {})).isFalse();
    }
}
