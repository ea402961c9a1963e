package io.matriarch.engine.host;

import java.util.List;
import java.util.Map;

/** The requests that make an existing PostgreSQL server the first member of a cluster. */
public sealed interface TakeoverRequest extends HostRequest {
    /** Asks for the result of {@code matriarch --generate-config} for the server on this port. */
    record DescribeServer(long port) implements TakeoverRequest {}

    /** Reports the directories that the daemon's user could not use for a tablespace. */
    record CheckTablespaces(List<String> directories) implements TakeoverRequest {}

    record CreateTablespaces(List<String> directories) implements TakeoverRequest, Change {}

    /**
     * Installs the member's files, but leaves the daemon disabled.
     *
     * @param files the contents of the node's directory
     */
    record Prepare(Map<String, String> files) implements TakeoverRequest, Change {}

    /**
     * Reads the DCS with the installed files. A daemon that cannot do so takes nothing over.
     *
     * @param witness whether a Raft voter must run here meanwhile, because Raft's first start needs
     *     all voters
     */
    record CheckDcs(boolean witness) implements TakeoverRequest, Change {}

    /** Starts the daemon in place of the server's own units, which get it back if that fails. */
    record StartDaemon(MemberRequest.Postgres postgres) implements TakeoverRequest, Change {}
}
