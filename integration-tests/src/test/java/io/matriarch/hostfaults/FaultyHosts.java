package io.matriarch.hostfaults;

import io.matriarch.conformance.server.Programs;
import io.matriarch.faults.FrozenDisk;
import io.matriarch.faults.Network;
import io.matriarch.faults.NetworkCluster;
import io.matriarch.lab.Account;
import io.matriarch.lab.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Three hosts with names, each with a firewall, a disk and a control group, and a hub for the
 * clients.
 */
final class FaultyHosts {
    static final List<String> NAMES = NetworkCluster.MEMBERS;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, HostDisk> disks = new HashMap<>();
    private final Map<String, HostCgroup> cgroups = new HashMap<>();
    private Account account;
    private Scratch scratch;
    private Network network;
    private Firewall firewall;

    /**
     * Skips the test if the machine lacks a program or a privilege. Call {@link #remove} anyway.
     */
    void create() throws Exception {
        Programs.assumeInstalled("cc", "install gcc and libc6-dev");
        Programs.assumeInstalled("nft", "dev/provision clients installs it");
        account = Account.choose();
        scratch = Scratch.create(account);
        resources.push(scratch::remove);
        Path slowFsync = HostDisk.compileSlowFsync(scratch.directory());
        for (String host : NAMES) {
            FrozenDisk fileSystem = FrozenDisk.mount(HostDisk.MEGABYTES);
            resources.push(fileSystem);
            disks.put(host, new HostDisk(fileSystem, slowFsync, scratch.file(host + ".delay")));
        }
        network = Network.of(NAMES);
        resources.push(network);
        for (String host : NAMES) {
            HostCgroup cgroup = new HostCgroup(scratch.directory().getFileName() + "-" + host);
            resources.push(cgroup);
            cgroups.put(host, cgroup);
        }
        network.useHostNames(scratch.file("hosts"));
        firewall = new Firewall(network, NAMES);
    }

    static List<String> except(String host) {
        return NAMES.stream().filter(other -> !other.equals(host)).toList();
    }

    /** The directory of the configuration files and logs, which no fault affects. */
    Scratch scratch() {
        return scratch;
    }

    Network network() {
        return network;
    }

    Firewall firewall() {
        return firewall;
    }

    HostDisk disk(String host) {
        return disks.get(host);
    }

    HostCgroup cgroup(String host) {
        return cgroups.get(host);
    }

    /** Starts a command as the user of the servers. */
    Process start(String host, List<String> command, String log) throws IOException {
        return network.start(commandLine(host, command), environment(host), scratch.file(log));
    }

    /** Starts a command as the user of the servers, in the host's control group. */
    Process startService(String host, List<String> command, String log) throws IOException {
        // Enter the control group first, because "ip netns exec" hides /sys/fs/cgroup.
        List<String> commandLine = cgroup(host).inside(commandLine(host, command));
        return network.start(commandLine, environment(host), scratch.file(log));
    }

    private List<String> commandLine(String host, List<String> command) {
        List<String> words = new ArrayList<>(disk(host).commandPrefix());
        words.addAll(account.command(command));
        return network.on(host, words);
    }

    private Map<String, String> environment(String host) {
        return Map.of("HOME", disk(host).directory().toString());
    }

    /** Starts to write and flush one block, in the way that a server would. */
    Process startTestWrite(String host) throws IOException {
        return startTestWrite(host, disk(host).directory().resolve("test-write"));
    }

    Process startTestWrite(String host, Path file) throws IOException {
        String output = "of=" + file;
        return start(
                host,
                List.of("dd", "if=/dev/zero", output, "bs=4k", "count=1", "conv=fdatasync"),
                "test-writes.log");
    }

    /** Ends all processes on the hosts, and deletes the disks and the logs. */
    void remove() throws Exception {
        if (!resources.isEmpty()) {
            AutoCloseable newest = resources.pop();
            try {
                newest.close();
            } finally {
                remove();
            }
        }
    }
}
