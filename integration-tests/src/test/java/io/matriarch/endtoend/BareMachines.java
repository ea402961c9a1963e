package io.matriarch.endtoend;

import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.opentest4j.TestAbortedException;

/**
 * Machines with one root file system at their beginning, each with its own processes, on a network
 * that reaches nothing else. They are booted by systemd-nspawn. Where that is not possible a script
 * stands in for systemd: it starts what the unit says, as the user that it names.
 */
final class BareMachines implements AutoCloseable {
    private static final String NETWORK =
            """
            ip link set lo up
            for address; do ip address add "$address/32" dev lo; done
            ip link add hub up type bridge
            echo ready
            while read -r _; do :; done
            """;

    private static final String DISK =
            """
            mkdir -p "$2"/{changes,work,root}
            mount -t overlay overlay -o "lowerdir=$1,upperdir=$2/changes,workdir=$2/work" "$2/root"
            """;

    /** Each systemd takes the control group that it finds itself in for its own. */
    private static final String BOOT =
            """
            for group in "${@:3}"; do mkdir "$group"; echo 0 >"$group/cgroup.procs"; done
            mount -t tmpfs tmpfs /run
            # All machines have this directory in common, like a network file system.
            mkdir -p "$2/../shared"
            exec systemd-nspawn --quiet --boot --register=no --keep-unit --link-journal=no \\
                --bind "$(realpath "$2/../shared"):/mnt/shared" \\
                --resolv-conf=off --console=passive --machine "$0" --directory "$2/root"
            """;

    private static final String UNBOOTED =
            """
            printf %s "$3" >"$2/root/usr/local/sbin/systemctl"
            chmod 755 "$2/root/usr/local/sbin/systemctl"
            mount -t proc proc "$2/root/proc"
            mount --rbind /dev "$2/root/dev"
            exec chroot "$2/root" bash -c 'echo ready; while read -r _; do :; done'
            """;

    private static final String SYSTEMD =
            """
            #!/bin/bash
            unit=$(ls {/etc,/usr/lib}/systemd/system/matriarch.service 2>/dev/null)
            says() { sed -n "s/^$1=//p" $unit; }
            start() {
                install -d -m 700 -o "$(says User)" "/var/lib/$(says StateDirectory)"
                cd / && setsid setpriv --reuid "$(says User)" --regid "$(says User)" --init-groups \\
                    env HOME=/var/lib/postgresql $(says ExecStart) >>/var/log/matriarch.log 2>&1 </dev/null &
                echo $! >/run/matriarch.pid
            }
            stop() {
                kill "$(cat /run/matriarch.pid)"
                while [ -e "/proc/$(cat /run/matriarch.pid)" ]; do sleep 0.1; done
            }
            case "$*" in
                'enable --now matriarch' | 'start matriarch') start ;;
                'disable --now matriarch' | 'stop matriarch') stop ;;
                'restart matriarch') stop && start ;;
                *) exit 1 ;;
            esac
            """;

    private final Path folder;
    private final Path root;
    private final List<Process> inits = new ArrayList<>();
    private final Map<String, Long> machines = new TreeMap<>();
    private final List<String> groups = new ArrayList<>();
    private boolean booted = true;

    /**
     * @param folder for what they change
     * @param root that they have in common
     * @param addresses all that there will be
     */
    BareMachines(Path folder, Path root, List<String> addresses) throws IOException {
        this.folder = folder;
        this.root = root;
        List<String> words =
                new ArrayList<>(
                        List.of("unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc"));
        words.addAll(List.of("--", "bash", "-ec", NETWORK, "network"));
        words.addAll(addresses);
        machines.put("", init(words));
    }

    /**
     * Creates the common root file system, with this checkout's packages in /root.
     *
     * @param commands run with the host's network, from which Debian's packages come
     */
    static void createRoot(Path root, String commands) throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Said made = run(List.of("../dev/debian-root", root.toString()));
        Release.succeeded(made);
        Release.shell(
                "cp -rT \"$1\" \"$2\"",
                Release.ofThisCheckout(root.resolve("tmp")).directory(),
                root.resolve("root"));
        runInRoot(
                root,
                "apt-get update -q; apt-get install -y --no-install-recommends systemd-sysv dbus; "
                        + commands);
    }

    /** Changes the common root file system, with the host's network. */
    static void runInRoot(Path root, String commands) throws Exception {
        Files.copy(
                Path.of("/etc/resolv.conf").toRealPath(),
                root.resolve("etc/resolv.conf"),
                StandardCopyOption.REPLACE_EXISTING);
        List<String> words =
                new ArrayList<>(List.of("unshare", "--mount", "--pid", "--fork", "--"));
        words.addAll(List.of("chroot", root.toString()));
        words.addAll(typed("mount -t proc proc /proc; cd /root; " + commands));
        Release.succeeded(run(words));
    }

    /** The first process of a new namespace, when it is ready. */
    private long init(List<String> words) throws IOException {
        Process process =
                new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        inits.add(process);
        BufferedReader said = process.inputReader();
        if (!"ready".equals(said.readLine())) {
            throw new TestAbortedException("this machine does not allow to make namespaces");
        }
        ProcessHandle innermost = process.toHandle();
        Optional<ProcessHandle> child = innermost.children().findFirst();
        while (child.isPresent()) {
            innermost = child.get();
            child = innermost.children().findFirst();
        }
        return innermost.pid();
    }

    void add(String name) throws Exception {
        booted = booted && boot(name, "");
        if (!booted) {
            machines.put(name, init(machine(name, UNBOOTED, List.of(SYSTEMD))));
        }
    }

    /** Boots a machine in a network namespace of its own, which a bridge connects to the others. */
    void addWithAddress(String name, String address) throws Exception {
        Assumptions.assumeTrue(
                boot(name, " --private-network"), "systemd-nspawn boots no machine here");
        Release.succeeded(
                inNetworkOf(
                        "",
                        "ip link add plug%d up master hub type veth peer name eth0 netns %d"
                                .formatted(inits.size(), machines.get(name))));
        // A replacement gets the same MAC address, so the others' ARP caches stay right.
        String mac = "02:00:00:00:00:%02x".formatted(Integer.valueOf(address.split("\\.")[3]));
        Release.succeeded(
                inNetworkOf(
                        name,
                        "ip link set eth0 address %s up; ip address add %s/24 dev eth0"
                                .formatted(mac, address)));
    }

    /** Runs programs of the real machine in the network of this one, whose files are in $ROOT. */
    Said inNetworkOf(String name, String command) throws Exception {
        List<String> words = entrance(name);
        words.addAll(typed("ROOT=/proc/" + machines.get(name) + "/root; " + command));
        return run(words);
    }

    /** Ends all processes of the machine, and deletes its disk. It can then be added again. */
    void lose(String name) throws Exception {
        ProcessHandle init = ProcessHandle.of(machines.remove(name)).orElseThrow();
        init.destroyForcibly();
        init.onExit().join();
        Release.shell("rm -rf \"$1\"", folder.resolve(name));
    }

    /** Shuts down a machine of {@link #add}, and boots it again from the same disk. */
    void reboot(String name) throws Exception {
        ProcessHandle init = ProcessHandle.of(machines.get(name)).orElseThrow();
        ProcessHandle nspawn = init.parent().orElseThrow();
        type(name, "systemctl poweroff");
        nspawn.onExit().get(3, TimeUnit.MINUTES);
        add(name);
    }

    /** Boots a machine of {@link #addWithAddress} from its disk, if it has shut down. */
    boolean bootIfOff(String name, String address) throws Exception {
        boolean off = ProcessHandle.of(machines.get(name)).isEmpty();
        if (off) {
            addWithAddress(name, address);
        }
        return off;
    }

    /** Whether a real systemd runs on all of them. */
    boolean areBooted() {
        return booted;
    }

    private List<String> machine(String name, String script, List<String> arguments) {
        List<String> words = new ArrayList<>(entrance("", "--mount", "--pid"));
        words.addAll(List.of("unshare", "--mount", "--pid", "--fork", "--mount-proc", "--"));
        words.addAll(List.of("bash", "-ec", DISK + script));
        words.addAll(List.of(name, root.toString(), folder.resolve(name).toString()));
        words.addAll(arguments);
        return words;
    }

    private boolean boot(String name, String options) throws Exception {
        List<String> own =
                Stream.of("", "systemd", "unified")
                        .map(Path.of("/sys/fs/cgroup")::resolve)
                        .filter(tree -> Files.exists(tree.resolve("cgroup.procs")))
                        .map(
                                tree ->
                                        tree.resolve(folder.getFileName() + "-" + inits.size())
                                                .toString())
                        .toList();
        groups.addAll(own);
        Path log = folder.resolve(name + ".log");
        Process process =
                new ProcessBuilder(machine(name, BOOT.strip() + options, own))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        inits.add(process);
        await(name + " booted")
                .atMost(Duration.ofMinutes(2))
                .until(() -> !process.isAlive() || isUp(name, process));
        System.out.println(
                name
                        + (process.isAlive()
                                ? " is booted"
                                : " does not boot: " + Files.readString(log)));
        return process.isAlive();
    }

    /** Some services of Debian fail in a container, which makes it "degraded". */
    private boolean isUp(String name, Process process) throws Exception {
        Optional<ProcessHandle> init =
                process.descendants()
                        .filter(each -> each.info().command().orElse("").endsWith("/systemd"))
                        .findFirst();
        init.ifPresent(first -> machines.put(name, first.pid()));
        return init.isPresent()
                && type(name, "systemctl is-system-running")
                        .text()
                        .matches("(running|degraded)\\s*");
    }

    private List<String> entrance(String name, String... also) {
        List<String> words =
                new ArrayList<>(
                        List.of("nsenter", "--target", machines.get(name).toString(), "--net"));
        words.addAll(List.of(also));
        words.add("--");
        return words;
    }

    /** Types this there, as root. */
    Said type(String name, String command) throws Exception {
        List<String> words = entrance(name, "--mount", "--pid", "--uts", "--ipc", "--root", "--wd");
        words.addAll(typed("cd /root; " + command));
        return run(words);
    }

    /**
     * How a command ended.
     *
     * @param text both of its streams
     */
    record Said(int code, String text) {}

    static Said run(List<String> words) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(process.waitFor(), text);
    }

    /** Nothing of this machine's environment is there. */
    static List<String> typed(String command) {
        return List.of(
                "env",
                "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                "HOME=/root",
                "LC_ALL=C.UTF-8",
                "DEBIAN_FRONTEND=noninteractive",
                "bash",
                "-ec",
                command);
    }

    /** All processes end with the first ones. */
    @Override
    public void close() throws IOException {
        for (Process init : inits) {
            init.getOutputStream().close();
            init.onExit().completeOnTimeout(init, 10, TimeUnit.SECONDS).join();
            init.descendants().forEach(ProcessHandle::destroyForcibly);
            init.destroyForcibly();
        }
        for (String group : groups) {
            // One is removed with its files, and after those that it holds.
            new ProcessBuilder("find", group, "-type", "d", "-delete").start().onExit().join();
        }
    }
}
