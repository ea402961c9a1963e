package io.matriarch.engine.host;

/** One call of the host agent. The response is a set of {@link Fact}s, or an error. */
public sealed interface HostRequest
        permits MemberRequest, BackupRequest, VirtualIpRequest, TakeoverRequest {

    /** A request that writes the host's files or units. Only one runs on a host at a time. */
    interface Change {}
}
