package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Debian hosts with systemd and OpenSSH, each in its own network namespace, and an admin host. Host
 * number N has the address 192.168.1.1N, as on the installation page.
 */
final class SshHosts implements AutoCloseable {
    static final String ADMIN = "admin";
    static final String CTL = "matriarchctl -c demo/matriarchctl.yml ";
    static final String APPLY = "matriarchctl apply demo --force ";

    /** The installation page assumes that root can log in to each server. */
    static final String SSH =
            """
            apt-get install -y --no-install-recommends openssh-server sudo
            # These make each of the many logins expensive.
            sed -i '/pam_systemd\\|pam_motd/d' /etc/pam.d/*
            echo KexAlgorithms curve25519-sha256 >>/etc/ssh/sshd_config
            ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
            cp .ssh/id_ed25519.pub .ssh/authorized_keys
            echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts
            useradd --create-home deploy
            install -D -o deploy .ssh/authorized_keys /home/deploy/.ssh/authorized_keys
            echo 'deploy ALL=NOPASSWD: ALL' >/etc/sudoers.d/deploy
            """;

    final BareMachines machines;

    private final Set<String> names = new TreeSet<>();

    SshHosts(Path directory, Path root) throws IOException {
        machines = new BareMachines(directory, root, List.of());
    }

    /**
     * Creates a root file system with SSH, PostgreSQL and this checkout's package, and then runs
     * the commands in it. The installation takes minutes, so the suites share it for a day.
     */
    static void createRoot(Path root, String commands) throws Exception {
        String common = SSH + installation().get(0) + installation().get(1);
        String name =
                "ssh-root-%08x-%s.tar".formatted(common.hashCode(), LocalDate.now(ZoneOffset.UTC));
        Path cached =
                Path.of(
                        Release.shell(
                                        "echo \"${XDG_CACHE_HOME:-$HOME/.cache}/matriarch/$(sha256sum <\"$1\" | cut -c -16)-$2\"",
                                        Release.ofThisCheckout(root.resolve("tmp")).file(".deb"),
                                        Path.of(name))
                                .strip());
        if (Files.exists(cached)) {
            Release.shell("tar --numeric-owner -xf \"$1\" -C \"$2\"", cached, root);
        } else {
            BareMachines.createRoot(root, common);
            Release.shell(
                    """
                    rm -f "${1%/*}"/*-ssh-root-*.tar
                    tar --numeric-owner -cf "$1.$$" -C "$2" .
                    mv "$1.$$" "$1"
                    """,
                    cached, root);
        }
        BareMachines.runInRoot(root, commands);
    }

    /** The commands of the installation page. */
    static List<String> installationWithDatabase() throws IOException {
        return Manual.chapter("install.md", "Set up a three-node cluster").stream()
                .map(Manual.Block::text)
                .toList();
    }

    /** The same without the database, which earlier releases do not know. */
    static List<String> installation() throws IOException {
        return installationWithDatabase().stream()
                .map(it -> it.replace(" --database app", ""))
                .toList();
    }

    static String address(int host) {
        return "192.168.1.1" + host;
    }

    /** Boots the admin host and the machines node1 to nodeN. */
    void boot(int count) throws Exception {
        machines.addWithAddress(ADMIN, "192.168.1.20");
        for (int host = 1; host <= count; host++) {
            add("node" + host, address(host));
        }
    }

    void add(String name, String address) throws Exception {
        machines.addWithAddress(name, address);
        names.add(name);
    }

    void lose(String name) throws Exception {
        // The network namespace outlives the processes while it has open connections.
        Release.succeeded(machines.inNetworkOf(name, "ip link delete eth0"));
        names.remove(name);
        machines.lose(name);
    }

    String on(String name, String commands) throws Exception {
        return Release.succeeded(machines.type(name, commands)).strip();
    }

    /** Runs commands on the admin host, and answers each question with yes. */
    String admin(String commands) throws Exception {
        long start = System.nanoTime();
        String output = on(ADMIN, "exec < <(yes 2>/dev/null)\n" + commands);
        System.out.printf(
                "%s (%d ms) %s%n%s%n",
                LocalTime.now(), (System.nanoTime() - start) / 1_000_000, commands, output);
        return output;
    }

    /** Runs a command on the admin host that must fail. */
    String refused(String command) throws Exception {
        return admin("! " + command);
    }

    void edit(UnaryOperator<String> change) throws Exception {
        edit("demo/cluster.yml", change);
    }

    void editPasswords(UnaryOperator<String> change) throws Exception {
        edit("demo/secrets/passwords.yml", change);
    }

    private void edit(String file, UnaryOperator<String> change) throws Exception {
        String before = on(ADMIN, "cat " + file) + "\n";
        String after = change.apply(before);
        assertThat(after).isNotEqualTo(before);
        on(
                ADMIN,
                "echo "
                        + Base64.getEncoder().encodeToString(after.getBytes(StandardCharsets.UTF_8))
                        + " | base64 -d >"
                        + file);
    }

    String sql(String name, String query) throws Exception {
        return on(name, psql(query));
    }

    private static String psql(String query) {
        return "cd /; runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -qAt -v ON_ERROR_STOP=1 <<'END'\n"
                + query
                + "\nEND";
    }

    /** The machine that runs the primary. */
    String primary() throws Exception {
        for (String name : names) {
            if (machines.type(name, psql("select pg_is_in_recovery()")).text().equals("f\n")) {
                return name;
            }
        }
        throw new AssertionError("there is no primary");
    }

    /** Waits for a failover from this machine, and returns the new primary. */
    String awaitSuccessorOf(String former) {
        return await().atMost(Duration.ofMinutes(1))
                .ignoreException(AssertionError.class)
                .until(this::primary, name -> !name.equals(former));
    }

    @Override
    public void close() throws IOException {
        try (machines) {
            for (String name : names) {
                System.out.println(machines.type(name, "journalctl -n 80 -u matriarch").text());
            }
        } catch (Exception e) {
            throw new IOException("could not read the logs or stop the hosts", e);
        }
    }
}
