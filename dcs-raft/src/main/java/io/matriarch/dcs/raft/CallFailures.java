package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.Wire.Answer;
import io.matriarch.dcs.raft.Wire.Failure;
import io.matriarch.spi.ErrorText;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;

/** Interprets the exceptions of gRPC and Ratis. */
final class CallFailures {
    /** The reason of a call that ran out of time. The member may be running. */
    static final String TIMED_OUT = "request timed out";

    /** What the JDK says when the other side ends a handshake. */
    private static final String ALERT = "fatal alert";

    private CallFailures() {}

    /** Describes a failed call without gRPC's status codes and connection details. */
    static String reason(Throwable failure) {
        if (failure == null) {
            return "request failed";
        }
        if (failure instanceof StateMachineException
                && failure.getMessage().contains(RatisMachine.NOT_COMMITTING)) {
            return RatisMachine.NOT_COMMITTING;
        }
        if (failure instanceof LeaderNotReadyException
                || failure instanceof LeaderSteppingDownException) {
            return "the Raft leader is changing";
        }
        if (failure instanceof ServerNotReadyException) {
            return "the Raft member is starting or stopping";
        }
        Status status = Status.fromThrowable(failure);
        if (status.getCause() instanceof ClosedChannelException) {
            return "connection closed";
        }
        if (status.getCause() instanceof ConnectTimeoutException) {
            return "connection timed out";
        }
        if (status.getCode() == Forwarding.FAILED || isDenied(failure)) {
            return status.getDescription();
        }
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> TIMED_OUT;
            case UNAVAILABLE ->
                    status.getCause() == null ? "connection lost" : ErrorText.of(status.getCause());
            default -> ErrorText.of(failure);
        };
    }

    /** Whether {@link MemberAccess} has refused the call. */
    static boolean isDenied(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED;
    }

    /** Tells a request that was never sent from one with an unknown outcome. */
    static Answer classify(Address member, Throwable failure) {
        if (isDenied(failure)) {
            // Not an error of the configuration: a new member keeps trying until it is admitted.
            return new Answer.Failed(Failure.NOT_SENT, member + ": " + reason(failure));
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectTimeoutException) {
                return new Answer.Failed(Failure.NOT_SENT, member + ": " + reason(failure));
            }
            if (cause instanceof ConnectException) {
                return new Answer.Failed(Failure.NOT_SENT, member + ": connection refused");
            }
            if (cause instanceof SSLException tls && isAuthenticationFailure(tls)) {
                return new Answer.Failed(Failure.NOT_TRUSTED, member + ": " + cause.getMessage());
            }
        }
        return new Answer.Failed(Failure.UNKNOWN, member + ": " + reason(failure));
    }

    /** A connection that is cut during a handshake also causes an {@link SSLException}. */
    private static boolean isAuthenticationFailure(SSLException tls) {
        for (Throwable cause = tls; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException
                    || cause instanceof NotSslRecordException
                    || Objects.toString(cause.getMessage(), "").contains(ALERT)) {
                return true;
            }
        }
        return false;
    }
}
