package io.matriarch.postgres.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.diagnostics.DependencyWaits.Dependency;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependencyWaitsTest {
    @ParameterizedTest
    @CsvSource({
        "postgres: demo: app app [local] idle, sock_alloc_send_pskb, false, STDERR",
        "postgres: demo: app app [local] authentication, unix_wait_for_peer, false, SYSLOG",
        "postgres: demo: checkpointer, anon_pipe_write, false, LOG_PIPE",
        "postgres: demo: app app [local] COPY, pipe_write, true,",
        "postgres: demo: app app 10.0.0.2(39136) authentication, do_sys_poll, false, AUTHENTICATION",
        "postgres: demo: app app 10.0.0.2(33390) authentication, do_wait, true, AUTHENTICATION",
        "postgres: demo: checkpointer, do_wait, true, CLEANUP",
        "postgres: demo: checkpointer, jbd2_log_wait_commit, false,",
        "postgres: demo: archiver archiving 000000010000000000000001, do_wait, true,",
        "sh -c ask-for-passphrase, pipe_write, false,",
        "/usr/bin/postgres -D data, pipe_read, true, PASSPHRASE",
        "/usr/bin/postgres -D data, unix_wait_for_peer, false, SYSLOG"
    })
    void classifiesAWait(String title, String function, boolean runsCommand, Dependency expected) {
        boolean postmaster = title.startsWith("/usr/bin/postgres");
        assertThat(DependencyWaits.classify(postmaster, title, function, runsCommand))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
