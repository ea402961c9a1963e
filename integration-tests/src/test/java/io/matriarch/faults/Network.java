package io.matriarch.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.lab.Inherited;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.opentest4j.TestAbortedException;

/**
 * Hosts of a network of their own: one network namespace each, joined by a bridge in the namespace
 * of a hub. Nothing of it is seen outside, and all of it goes with {@link #close}.
 */
public final class Network implements AutoCloseable {
    public static final String HUB = "hub";

    private static final String NET = "10.99.7.";
    private static final int COMMAND_SECONDS = 20;

    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String prefix =
            "mt" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet() + "-";
    private final List<String> hosts;
    private final List<Process> started = new ArrayList<>();
    private final Map<String, String> newAddresses = new HashMap<>();
    private int lastNewAddress = 100;
    private Optional<Path> hostsFile = Optional.empty();

    private Network(List<String> hosts) {
        this.hosts = hosts;
    }

    /** The test is skipped, with the reason, where namespaces cannot be made. */
    public static Network of(List<String> hosts) throws IOException, InterruptedException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")),
                "only root can make network namespaces");
        Network network = new Network(List.copyOf(hosts));
        try {
            network.build();
            return network;
        } catch (IOException e) {
            network.close();
            throw new TestAbortedException("no network namespaces: " + e.getMessage(), e);
        }
    }

    private void build() throws IOException, InterruptedException {
        add(HUB);
        ip("-n", space(HUB), "link", "add", "br0", "type", "bridge");
        ip("-n", space(HUB), "addr", "add", address(HUB) + "/24", "dev", "br0");
        ip("-n", space(HUB), "link", "set", "br0", "up");
        for (String host : hosts) {
            add(host);
            ip(
                    "-n",
                    space(HUB),
                    "link",
                    "add",
                    plug(host),
                    "type",
                    "veth",
                    "peer",
                    "name",
                    "eth0",
                    "netns",
                    space(host));
            ip("-n", space(HUB), "link", "set", plug(host), "master", "br0", "up");
            ip("-n", space(host), "addr", "add", address(host) + "/24", "dev", "eth0");
            ip("-n", space(host), "link", "set", "eth0", "up");
        }
    }

    private void add(String host) throws IOException, InterruptedException {
        ip("netns", "add", space(host));
        ip("-n", space(host), "link", "set", "lo", "up");
    }

    private String space(String host) {
        return prefix + host;
    }

    private static String plug(String host) {
        return "to-" + host;
    }

    static String net() {
        return NET + "0/24";
    }

    public String address(String host) {
        return newAddresses.getOrDefault(
                host, NET + (host.equals(HUB) ? 1 : 11 + hosts.indexOf(host)));
    }

    /** Lets new processes resolve the hosts' names. They see this file as {@code /etc/hosts}. */
    public void useHostNames(Path file) throws IOException {
        writeHostNames(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        hostsFile = Optional.of(file);
    }

    /** Gives the host an address that was never used. Its name resolves to that address at once. */
    public void changeAddress(String host) throws IOException, InterruptedException {
        ip("-n", space(host), "addr", "del", address(host) + "/24", "dev", "eth0");
        newAddresses.put(host, NET + ++lastNewAddress);
        ip("-n", space(host), "addr", "add", address(host) + "/24", "dev", "eth0");
        writeHostNames(hostsFile.orElseThrow());
    }

    /** Overwrites the file in place, because it is mounted and in use. It never gets shorter. */
    private void writeHostNames(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        hosts.forEach(host -> text.append(address(host)).append(' ').append(host).append('\n'));
        text.append(Files.readString(Path.of("/etc/hosts")));
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Pulls the host's plug at the hub. */
    void unplug(String host) throws IOException, InterruptedException {
        ip("-n", space(HUB), "link", "set", plug(host), "down");
    }

    void plugIn(String host) throws IOException, InterruptedException {
        ip("-n", space(HUB), "link", "set", plug(host), "up");
    }

    /**
     * What the one sends to the other is lost without a word from now on; the way back stays open.
     */
    public void loseWay(String from, String to) throws IOException, InterruptedException {
        // Nobody has this link-layer address: the bridge shows the packets to all, and none takes
        // them.
        ip(
                "-n",
                space(from),
                "neigh",
                "replace",
                address(to),
                "lladdr",
                "02:00:00:00:00:01",
                "dev",
                device(from),
                "nud",
                "permanent");
    }

    public void findWay(String from, String to) throws IOException, InterruptedException {
        ip("-n", space(from), "neigh", "del", address(to), "dev", device(from));
    }

    private static String device(String host) {
        return host.equals(HUB) ? "br0" : "eth0";
    }

    /** Starts a process on the host, which ends with the network at the latest. */
    public Process start(
            String host, List<String> command, Map<String, String> environment, Path log)
            throws IOException {
        return start(on(host, command), environment, log);
    }

    /** Starts a command line that contains the result of {@link #on}. */
    public Process start(List<String> commandLine, Map<String, String> environment, Path log)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(commandLine)
                        .redirectErrorStream(true)
                        .redirectInput(new File("/dev/null"))
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        Inherited.removeFrom(builder.environment());
        builder.environment().putAll(environment);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    /** Starts a program of the tests on the host. */
    public Process start(
            String host,
            Class<?> program,
            List<String> arguments,
            Map<String, String> environment,
            Path log)
            throws IOException {
        return start(host, javaCommand(program, arguments), environment, log);
    }

    /** The command line of a program of the tests. */
    public static List<String> javaCommand(Class<?> program, List<String> arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "java",
                                "-Xmx32m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                program.getName()));
        command.addAll(arguments);
        return command;
    }

    /** Runs a short command on the host; what it said on standard output, whatever its code. */
    public String ask(String host, List<String> command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(on(host, command))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String said =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        process.waitFor();
        return said;
    }

    /** The command line that runs a command on the host. */
    public List<String> on(String host, List<String> command) {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", space(host)));
        // "ip netns exec" gives each process its own mounts, so the machine keeps its file.
        String mount = "mount --bind \"$0\" /etc/hosts && exec \"$@\"";
        hostsFile.ifPresent(file -> words.addAll(List.of("sh", "-c", mount, file.toString())));
        words.addAll(command);
        return words;
    }

    private static String ip(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException(String.join(" ", command) + ": " + said.trim());
        }
        return said;
    }

    /** Ends the latest first, then what is left in the namespaces, then these. */
    @Override
    public void close() throws IOException {
        try {
            for (int i = started.size() - 1; i >= 0; i--) {
                end(started.get(i).toHandle(), false);
            }
            List<String> all = new ArrayList<>(hosts);
            all.add(HUB);
            for (String host : all) {
                remove(host);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the network was removed", e);
        }
    }

    private void remove(String host) throws IOException, InterruptedException {
        if (!ip("netns", "list").lines().anyMatch(line -> line.split(" ")[0].equals(space(host)))) {
            return; // it was never made
        }
        processes(host).forEach(left -> end(left, true));
        ip("netns", "del", space(host));
    }

    /** The processes in the host's namespace. */
    public List<ProcessHandle> processes(String host) throws IOException, InterruptedException {
        return ip("netns", "pids", space(host))
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.trim())).stream())
                .toList();
    }

    private static void end(ProcessHandle process, boolean now) {
        if (now) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        process.onExit().completeOnTimeout(process, COMMAND_SECONDS, TimeUnit.SECONDS).join();
        process.destroyForcibly();
    }
}
