package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ClosedChannelException;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class CallFailuresTest {
    @Test
    void describesFailuresWithoutTheInternalsOfRatis() {
        assertThat(
                        CallFailures.reason(
                                new ServerNotReadyException("a@group-1 is not in [RUNNING]")))
                .isEqualTo("the Raft member is starting or stopping");
        assertThat(
                        CallFailures.reason(
                                new LeaderSteppingDownException("a@group-1 is stepping down")))
                .isEqualTo("the Raft leader is changing");
        RaftGroupMemberId elected = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), Group.ID);
        assertThat(CallFailures.reason(new LeaderNotReadyException(elected)))
                .isEqualTo("the Raft leader is changing");
        Status closed = Status.UNAVAILABLE.withCause(new ClosedChannelException());
        assertThat(CallFailures.reason(closed.asException())).isEqualTo("connection closed");
    }
}
