package io.matriarch.conformance;

import java.util.List;

/**
 * A {@link StoreControl} that also implements this interface lets the suite slow down the disk of
 * one server (rule A2). That needs {@code strace}, and the permission to attach it to the servers.
 */
public interface LocalServers {
    /** The current process ID of each server that stores data. A2 needs at least three. */
    List<Long> serverPids();
}
