package io.matriarch.hostfaults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Does the job of systemd on the hosts: starts and stops the services, and restarts them. */
final class Services {
    /** The name of Matriarch's or Patroni's service. */
    static final String DAEMON = "daemon";

    /** {@code RestartSec} of the systemd unit. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final class Service {
        private final String host;
        private final String name;
        private final List<String> command;
        private Process process;
        private Optional<Long> restartAt = Optional.empty();
        private boolean stopped;

        Service(String host, String name, List<String> command) {
            this.host = host;
            this.name = name;
            this.command = command;
        }

        void start() throws IOException {
            process = hosts.startService(host, command, host + "-" + name + ".log");
            restartAt = Optional.empty();
            stopped = false;
        }
    }

    private final FaultyHosts hosts;
    private final List<Service> services = new ArrayList<>();
    private int restarts;

    Services(FaultyHosts hosts) {
        this.hosts = hosts;
    }

    /** Starts new services, given as their command lines by name. */
    void add(String host, Map<String, List<String>> commands) throws IOException {
        for (Map.Entry<String, List<String>> command : commands.entrySet()) {
            Service service = new Service(host, command.getKey(), command.getValue());
            service.start();
            services.add(service);
        }
    }

    /** Starts the services of a host that were stopped or killed. */
    void start(String host) throws IOException {
        for (Service service : services) {
            if (service.host.equals(host) && service.stopped) {
                service.start();
            }
        }
    }

    /** Stops the daemons on these hosts, and then their DCS. */
    void stop(List<String> names) throws InterruptedException {
        for (boolean daemons : List.of(true, false)) {
            terminate(
                    services.stream()
                            .filter(it -> names.contains(it.host))
                            .filter(it -> it.name.equals(DAEMON) == daemons)
                            .toList());
        }
    }

    void stopDaemon(String host) throws InterruptedException {
        terminate(List.of(daemonService(host)));
    }

    private static void terminate(List<Service> selected) throws InterruptedException {
        for (Service service : selected) {
            service.stopped = true;
            service.process.destroy();
        }
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (Service service : selected) {
            service.process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            service.process.destroyForcibly().waitFor();
        }
    }

    /** Kills the services of a host, and all processes that they have started. */
    void kill(String host) throws IOException, InterruptedException {
        hosts.cgroup(host).kill();
        for (Service service : services) {
            if (service.host.equals(host)) {
                service.stopped = true;
                service.process.waitFor();
            }
        }
    }

    Process daemon(String host) {
        return daemonService(host).process;
    }

    private Service daemonService(String host) {
        return services.stream()
                .filter(service -> service.host.equals(host) && service.name.equals(DAEMON))
                .findFirst()
                .orElseThrow();
    }

    /** Call this regularly, from a thread that lives as long as the services. */
    void restartExited() throws IOException {
        long now = System.nanoTime();
        for (Service service : services) {
            if (service.stopped || service.process.isAlive()) {
                continue;
            }
            if (service.restartAt.isEmpty()) {
                service.restartAt = Optional.of(now + RESTART_DELAY.toNanos());
            } else if (now - service.restartAt.get() >= 0) {
                service.start();
                restarts++;
            }
        }
    }

    /** How often {@link #restartExited} has restarted a service. */
    int restarts() {
        return restarts;
    }
}
