package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Account;
import io.matriarch.lab.Inherited;
import io.matriarch.lab.Lab;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.opentest4j.TestAbortedException;

/**
 * A machine as Debian's packages of PostgreSQL see it, for one member: their directories are
 * folders of the lab, and its processes see no others. So the clusters of the real machine are
 * neither seen nor touched, and all that runs here ends with this object.
 */
final class DebianHost implements AutoCloseable {
    /** Folder of the lab to what the packages own. */
    private static final Map<String, String> OWNED =
            new TreeMap<>(
                    Map.of(
                            "etc", "/etc/postgresql",
                            "lib", "/var/lib/postgresql",
                            "log", "/var/log/postgresql",
                            "run", "/run/postgresql"));

    /** The first process of the machine. It ends with its input, and bash takes care of orphans. */
    private static final String INIT =
            """
            while [ $# -gt 0 ]; do mount --bind "$1" "$2"; shift 2; done
            echo ready
            while read -r _; do :; done
            """;

    /** Passes SIGTERM on to what it runs on the machine, and ends when that has. */
    private static final String ENTRANCE =
            """
            nsenter --target "$0" --mount --pid -- env HOME=/var/lib/postgresql "$@" & inner=$!
            trap 'kill -TERM $(cat /proc/$inner/task/$inner/children)' TERM
            while kill -0 $inner 2>/dev/null; do wait $inner; code=$?; done
            exit $code
            """;

    private final Account account;
    private final String version;
    private final Path folder;
    private final Process machine;
    private final String init;

    private DebianHost(Account account, String version, Path folder, Process machine, String init) {
        this.account = account;
        this.version = version;
        this.folder = folder;
        this.machine = machine;
        this.init = init;
    }

    /** The test is skipped, with the reason, where there are no such packages or namespaces. */
    static DebianHost open(Lab lab, String member) throws Exception {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw new TestAbortedException("only root can make the namespaces of a machine");
        }
        Account account = Account.choose();
        Path folder = own(account, lab.directory().resolve(member + "-host"));
        List<String> words =
                new ArrayList<>(
                        List.of("unshare", "--mount", "--pid", "--fork", "--mount-proc", "--"));
        words.addAll(List.of("bash", "-ec", INIT, "init"));
        for (Map.Entry<String, String> place : OWNED.entrySet()) {
            if (!Files.isDirectory(Path.of(place.getValue()))) {
                throw new TestAbortedException(
                        "there is no " + place.getValue() + "; install postgresql-common");
            }
            words.add(own(account, folder.resolve(place.getKey())).toString());
            words.add(place.getValue());
        }
        Process machine =
                new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        BufferedReader said = machine.inputReader();
        if (!"ready".equals(said.readLine())) {
            throw new TestAbortedException("this machine does not allow to make namespaces");
        }
        long init = machine.children().findFirst().orElseThrow().pid();
        String version = lab.binaries().postgres().getParent().getFileName().toString();
        return new DebianHost(account, version, folder, machine, Long.toString(init));
    }

    /** The data directory of the cluster that the installation makes. */
    String data() {
        return "/var/lib/postgresql/" + version + "/main";
    }

    /** Likewise, of its configuration. */
    String configuration() {
        return "/etc/postgresql/" + version + "/main";
    }

    private static Path own(Account account, Path directory) throws IOException {
        account.own(Files.createDirectory(directory));
        return directory;
    }

    /** Words before a command that is to run here, with all rights. */
    List<String> entrance() {
        return List.of("sh", "-c", ENTRANCE, init);
    }

    /** Where something that the packages own lies outside of this machine. */
    Path outside(String place) {
        return OWNED.entrySet().stream()
                .filter(owned -> place.startsWith(owned.getValue() + "/"))
                .map(
                        owned ->
                                folder.resolve(owned.getKey())
                                        .resolve(place.substring(owned.getValue().length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    /** The root of a new volume, as a file system makes it, at a directory of this machine. */
    Path mount(String directory) throws Exception {
        Path volume = own(account, folder.resolve("volume"));
        List<String> words = new ArrayList<>(entrance());
        words.addAll(List.of("mount", "--bind", volume.toString(), directory));
        text(words);
        lostAndFound(volume);
        return volume;
    }

    /** The directory at the root of a volume that only root may read. */
    static void lostAndFound(Path root) throws IOException {
        Files.createDirectory(
                root.resolve("lost+found"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Runs a command of the shell as the user postgres; what it said. */
    String run(String command) throws Exception {
        List<String> words = new ArrayList<>(entrance());
        words.addAll(account.command(List.of("bash", "-ec", command)));
        return text(words);
    }

    private static String text(List<String> words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        Inherited.removeFrom(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes()).strip();
        assertThat(process.waitFor()).as("%s said: %s", words, said).isZero();
        return said;
    }

    /** The cluster that the installation makes. */
    void createCluster(int port) throws Exception {
        run(
                "pg_createcluster --no-status --locale C.UTF-8 -p %d %s main -- --no-sync"
                        .formatted(port, version));
    }

    /** Starts it as its service does. */
    void startCluster() throws Exception {
        run("pg_ctlcluster --skip-systemctl-redirect " + version + " main start");
    }

    /** As a purge of the package does it. */
    void dropCluster() throws Exception {
        run("pg_dropcluster --stop " + version + " main || true");
    }

    void stopCluster() throws Exception {
        run("/usr/lib/postgresql/" + version + "/bin/pg_ctl stop -m fast -D " + data());
    }

    /** As the superuser, over the socket, as on every such machine. */
    String sql(String text) throws Exception {
        return run("psql -qAt <<'END'\n" + text + "\nEND\n");
    }

    @Override
    public void close() throws IOException {
        machine.getOutputStream().close();
        machine.onExit().completeOnTimeout(machine, 10, TimeUnit.SECONDS).join();
        machine.destroyForcibly();
    }
}
