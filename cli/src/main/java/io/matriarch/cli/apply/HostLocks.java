package io.matriarch.cli.apply;

import io.matriarch.cli.apply.HostFacts.Fact;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps other runs from changing the cluster. Each host has a lock, so this needs no leader and no
 * quorum. A shell there holds it, and exits when this process does, or is cut off for a minute.
 */
final class HostLocks implements AutoCloseable {
    private static final Duration KEEPALIVE = Duration.ofSeconds(10);
    private static final Duration RELEASE = Duration.ofSeconds(5);

    private final Ssh ssh;
    private final List<Process> shells = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    HostLocks(Ssh ssh) {
        this.ssh = ssh;
        timer.scheduleWithFixedDelay(
                () -> shells.forEach(shell -> SshConnections.send(shell, ".")),
                KEEPALIVE.toSeconds(),
                KEEPALIVE.toSeconds(),
                TimeUnit.SECONDS);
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
            Ssh.Running lock = ssh.start(host.address(), "lock", List.of(holder));
            shells.add(lock.process());
            HostFacts now = new HostFacts(host.address(), lock.facts());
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
        if (!shells.isEmpty() && shells.stream().noneMatch(Process::isAlive)) {
            throw new StepFailure("lost the connections that keep other runs of apply out");
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        for (Process shell : shells) {
            try {
                shell.getOutputStream().close();
                shell.waitFor(RELEASE);
            } catch (IOException _) {
                // The shell has exited, and has released its lock.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                shell.destroy();
            }
        }
    }
}
