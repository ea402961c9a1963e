package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.net.ConnectException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** What people read of a failure. */
class FaultTest {
    @Test
    void itIsOneLineAlsoIfTheTimeRanOutOverAnAttempt() {
        Throwable late =
                Status.DEADLINE_EXCEEDED
                        .withDescription(
                                "CallOptions deadline exceeded after 0.003s. [open=[[error=Status{"
                                        + "cause=Connection refused\n\tat java.base/sun.nio.ch.Net")
                        .asRuntimeException();
        assertThat(Fault.text(late)).isEqualTo("request timed out");
        assertThat(Fault.said(late)).isFalse();
        assertThat(Fault.of(late)).isEqualTo(Fault.UNREACHABLE);
        Throwable refused =
                Status.UNAVAILABLE.withDescription("io exception\nChannel").asRuntimeException();
        assertThat(Fault.text(refused)).isEqualTo("UNAVAILABLE: io exception");
        assertThat(Fault.said(refused)).isTrue();
        Throwable withCause =
                Status.UNAVAILABLE
                        .withDescription("io exception")
                        .withCause(new ConnectException("Connection refused"))
                        .asRuntimeException();
        assertThat(Fault.text(withCause)).isEqualTo("Connection refused");
        Status discarded = Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked");
        assertThat(Fault.text(discarded.withCause(new ConnectException()).asRuntimeException()))
                .isEqualTo("closed the connection after an earlier failure");
        Throwable unsent = new TimeoutException("nothing was sent before the deadline");
        assertThat(Fault.text(unsent)).isEqualTo("nothing was sent before the deadline");
        assertThat(Fault.said(unsent)).isFalse();
    }

    /** Netty ends the handshake with a frozen server in this way. */
    @Test
    void aHandshakeThatTimesOutIsNoTlsMisconfiguration() {
        Throwable timeout = new SSLHandshakeException("handshake timed out after 10000ms");
        assertThat(Fault.of(Status.UNAVAILABLE.withCause(timeout).asRuntimeException()))
                .isEqualTo(Fault.UNREACHABLE);
    }
}
