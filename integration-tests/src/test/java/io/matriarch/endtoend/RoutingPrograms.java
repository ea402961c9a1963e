package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Account;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Programs that lead clients of a lab, with the configuration that {@code matriarchctl generate}
 * writes for it; only paths and the addresses that they listen at are the lab's. They end with it.
 */
final class RoutingPrograms {
    /** With nothing in it that Pgpool-II would send to the primary for safety. */
    private static final String SERVER =
            "select current_setting('port')::int, current_setting('transaction_read_only')::bool";

    private final Lab lab;

    RoutingPrograms(Lab lab) {
        this.lab = lab;
    }

    /**
     * A pooler that follows the primary by its callback.
     *
     * @param port leads to the primary
     */
    record Following(int port, Path callback) {}

    /**
     * Starts HAProxy, but for one piece of its text.
     *
     * @return the ports that lead to the primary and to standbys
     */
    List<Integer> haproxy(String piece, String instead) throws Exception {
        String program = OutsidePrograms.installed("haproxy");
        List<Integer> ports = LoopbackPorts.free(2);
        String text = generated("haproxy", "--port", ports.get(0) + "," + ports.get(1));
        assertThat(text).contains(piece);
        Path file =
                write(
                        "haproxy-" + ports.get(0) + ".cfg",
                        text.replace(piece, instead)
                                .replace("*:", "127.0.0.1:")
                                // It is started by the account that it shall have.
                                .replaceAll(" +(user|group) haproxy\n", ""));
        lab.startBeside(List.of(program, "-db", "-f", file.toString()), "haproxy.log");
        return ports;
    }

    /** Starts PgBouncer before the ports of HAProxy, and tells its own. */
    int pgbouncer(List<Integer> haproxy) throws Exception {
        int port = LoopbackPorts.free(1).get(0);
        startPgbouncer(
                generated("pgbouncer", "--no-tls", "--port", Integer.toString(port))
                        .replace("port=5000", "port=" + haproxy.get(0))
                        .replace("port=5001", "port=" + haproxy.get(1))
                        .replace(";app_readonly", "postgres_readonly")
                        .replace("dbname=app", "dbname=postgres"));
        return port;
    }

    /** Starts PgBouncer without HAProxy. Its callback is still to be called. */
    Following pgbouncerAlone() throws Exception {
        int port = LoopbackPorts.free(1).get(0);
        String number = Integer.toString(port);
        String script = generated("pgbouncer", "--part", "callback", "--port", number);
        Path callback = callback("pgbouncer-callback", script);
        startPgbouncer(generated("pgbouncer", "--direct", "--no-tls", "--port", number));
        return new Following(port, callback);
    }

    private void startPgbouncer(String text) throws Exception {
        String program = OutsidePrograms.installed("pgbouncer");
        Path accounts = accounts("pgbouncer", "userlist.txt");
        String here =
                here(text)
                        .replace("listen_addr = *", "listen_addr = 127.0.0.1")
                        .replace("/etc/pgbouncer/userlist.txt", accounts.toString());
        String file = write("pgbouncer.ini", here).toString();
        lab.startBeside(List.of(program, file), "pgbouncer.log");
    }

    /**
     * Starts NGINX, and its callback as the service of a host without a member.
     *
     * @return the ports that lead to the primary and to standbys
     */
    List<Integer> nginx() throws Exception {
        String program = OutsidePrograms.installed("nginx");
        List<Integer> ports = LoopbackPorts.free(2);
        Path file = lab.directory().resolve("nginx.conf");
        String command = program + " -e stderr -c " + file;
        Path callback =
                callback(
                        "nginx-callback",
                        generated("nginx", "--part", "callback")
                                .replace(
                                        "/run/nginx.pid",
                                        lab.directory().resolve("nginx.pid").toString())
                                .replace(
                                        "sudo --non-interactive /usr/sbin/nginx -s reload",
                                        command + " -s reload"));
        Files.writeString(
                file,
                here(generated("nginx", "--port", ports.get(0) + "," + ports.get(1)))
                        .replace("/run/nginx.pid", lab.directory().resolve("nginx.pid").toString())
                        .replace("listen ", "listen 127.0.0.1:"));
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("-g", "daemon off;"));
        lab.startBeside(words, "nginx.log");
        lab.startBeside(List.of(callback.toString(), "watch"), "nginx.log");
        return ports;
    }

    /** Starts Pgpool-II before the ports of HAProxy, and tells its own. */
    int pgpool(List<Integer> haproxy) throws Exception {
        String program = OutsidePrograms.installed("pgpool");
        List<Integer> ports = LoopbackPorts.free(2);
        accounts("pgpool", "pool_passwd");
        String folder = lab.directory().toString();
        String text =
                generated("pgpool", "--no-tls", "--port", Integer.toString(ports.get(0)))
                        .replace("port0 = 5000", "port0 = " + haproxy.get(0))
                        .replace("port1 = 5001", "port1 = " + haproxy.get(1))
                        .replace("listen_addresses = '*'", "listen_addresses = '127.0.0.1'");
        String places =
                """
                socket_dir = '%1$s'
                pcp_socket_dir = '%1$s'
                pcp_port = %2$d
                pid_file_name = '%1$s/pgpool.pid'
                logdir = '%1$s'
                """
                        .formatted(folder, ports.get(1));
        String file = write("pgpool.conf", text + places).toString();
        lab.startBeside(List.of(program, "-n", "-D", "-f", file), "pgpool.log");
        return ports.get(0);
    }

    /** The member that takes a write behind a port; nothing while there is none. */
    String writing(int port) {
        return server(port, "postgres", "create temporary table seen ()", false);
    }

    /** The standby that answers there; nothing while there is none. */
    String reading(int port, String database) {
        return server(port, database, "select", true);
    }

    /** A client of the program at this port. */
    Connection connect(int port, String database) throws SQLException {
        String url =
                "jdbc:postgresql://127.0.0.1:%d/%s?connectTimeout=2&socketTimeout=5"
                        .formatted(port, database);
        return DriverManager.getConnection(url, "postgres", lab.password());
    }

    private String server(int port, String database, String first, boolean recovering) {
        try (Connection client = connect(port, database);
                Statement statement = client.createStatement()) {
            client.setAutoCommit(false);
            statement.execute(first);
            try (ResultSet answer = statement.executeQuery(SERVER)) {
                answer.next();
                int server = answer.getInt(1);
                return answer.getBoolean(2) != recovering
                        ? ""
                        : lab.members().stream()
                                .filter(member -> member.postgresPort() == server)
                                .map(LabMember::name)
                                .findFirst()
                                .orElse("");
            }
        } catch (SQLException e) {
            return ""; // nobody is there yet
        }
    }

    private String generated(String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of("generate"));
        all.addAll(List.of(words));
        ToolRun run = lab.tool("", all.toArray(String[]::new));
        assertThat(run.code()).as(run.output()).isZero();
        // These comments suggest a wildcard address, which a test must not listen on.
        return Manual.local(run.output().replaceAll("(?m)^ *# For IPv6 clients: .*\n", ""));
    }

    /** The folders of a real installation are that of the lab. */
    private String here(String text) {
        return text.replace("/var/lib/postgresql", lab.directory().toString())
                .replace("/var/run/postgresql", lab.directory().toString());
    }

    /** Installs the script, and has it write its file for the first start. */
    private Path callback(String name, String text) throws Exception {
        Path script = write(name, here(text));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        Process first = lab.startBeside(List.of(script.toString(), "write"), name + ".log");
        assertThat(first.waitFor()).isZero();
        return script;
    }

    /** The password of the superuser, as the program keeps it. */
    private Path accounts(String program, String name) throws Exception {
        Path file = lab.directory().resolve(name);
        String[] words = {
            "generate", program, "--part", "accounts", "--user", "postgres", "--force", "--output"
        };
        List<String> all = new ArrayList<>(List.of(words));
        all.add(file.toString());
        ToolRun run = lab.tool(lab.password() + "\n", all.toArray(String[]::new));
        assertThat(run.code()).as(run.output()).isZero();
        Account.choose().own(file);
        return file;
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(lab.directory().resolve(name), text);
    }
}
