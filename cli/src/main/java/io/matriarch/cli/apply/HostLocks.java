package io.matriarch.cli.apply;

import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Keeps other runs from changing the cluster. Each host has a lock, so this needs no leader and no
 * quorum. The host's agent holds it, and exits when this process does, or is cut off for a minute.
 */
final class HostLocks {
    private final Ssh ssh;
    private final List<HostConnection> holders = new ArrayList<>();

    HostLocks(Ssh ssh) {
        this.ssh = ssh;
    }

    /**
     * All runs lock the hosts in the same order, so one of them gets all.
     *
     * @return false if another run has changed a host since it was inspected
     * @throws CtlError if another run has a lock
     */
    boolean acquire(List<HostFacts> hosts, Path directory) {
        String holder =
                "%s on %s in %s (process %d, since %s)"
                        .formatted(
                                System.getProperty("user.name"),
                                hostName(),
                                directory.toAbsolutePath().normalize(),
                                ProcessHandle.current().pid(),
                                Instant.now().truncatedTo(ChronoUnit.SECONDS));
        for (HostFacts host :
                hosts.stream().sorted(Comparator.comparing(HostFacts::address)).toList()) {
            holders.add(ssh.connections().to(host.address(), ssh.timeout()));
            HostFacts now =
                    new HostFacts(
                            host.address(),
                            ssh.call(host.address(), new MemberRequest.Lock(holder)));
            if (now.has(Fact.HOLDER)) {
                throw new CtlError(
                        "Another matriarchctl apply is changing this cluster: %s. Nothing was changed; repeat this command when that run has ended"
                                .formatted(now.get(Fact.HOLDER)));
            }
            if (!now.get(Fact.REVISION).equals(host.get(Fact.REVISION))) {
                return false;
            }
        }
        return true;
    }

    /** Unlike {@code InetAddress}, this does not wait for DNS. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            return "an unknown host";
        }
    }

    /** One lock is enough, because another run needs all. */
    void check() {
        if (!holders.isEmpty() && holders.stream().noneMatch(HostConnection::isOpen)) {
            throw new StepFailure("lost the connections that keep other runs of apply out");
        }
    }
}
