package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Account;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * PgBouncers, set up by the commands of docs/poolers.md. Only paths, addresses and {@code
 * systemctl} are replaced.
 */
public final class PoolerHosts {
    /** How a PgBouncer reaches the primary, in the order of step 3 of the page. */
    public enum Route {
        HAPROXY,
        DIRECT
    }

    static final String PAGE = "poolers.md";
    static final String PASSWORD = "CHANGE-ME";

    private final Lab lab;
    private final List<Route> routes;
    private final List<Integer> ports;
    private final List<Integer> haproxy = LoopbackPorts.free(2);
    private final Map<Integer, Process> pgbouncers = new ConcurrentHashMap<>();

    /** One host for each route. At most one route can be HAProxy. */
    public PoolerHosts(Lab lab, Route... routes) throws IOException {
        this.lab = lab;
        this.routes = List.of(routes);
        this.ports = LoopbackPorts.free(routes.length);
    }

    List<Integer> ports() {
        return ports;
    }

    Process pgbouncer(int host) {
        return pgbouncers.get(host);
    }

    public Path file(int host, String name) {
        return lab.directory().resolve("pooler" + host).resolve(name);
    }

    /** Steps 1 to 4. The settings are added to the section {@code poolers}. */
    public void setUp(String... poolerSettings) throws Exception {
        List<Manual.Block> steps = Manual.chapter(PAGE, "Set up");
        for (int host = 0; host < ports.size(); host++) {
            Account.choose().own(Files.createDirectory(file(host, "")));
            // As PgBouncer's package does.
            Account.choose().own(Files.createFile(file(host, "userlist.txt")));
        }
        run(0, steps.get(0));
        for (int host = 0; host < ports.size(); host++) {
            run(host, steps.get(1));
            run(host, steps.get(2 + routes.get(host).ordinal()));
        }
        String addresses =
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(", "));
        String section =
                Manual.chapter(PAGE, "")
                                .get(0)
                                .text()
                                .replace("192.168.1.21:6432, 192.168.1.22:6432", addresses)
                                .stripTrailing()
                        + Stream.of(poolerSettings)
                                .map(setting -> "\n  " + setting)
                                .collect(Collectors.joining("", "", "\n"));
        for (LabMember member : lab.members()) {
            Path file = lab.directory().resolve(member.name() + ".yml");
            Files.writeString(file, "\n" + Manual.local(section), StandardOpenOption.APPEND);
        }
        run(0, steps.get(4));
    }

    /** Runs each line on one of the hosts, and returns the output of the last. */
    String run(int host, Manual.Block block) throws Exception {
        String output = "";
        for (String written : block.lines()) {
            String line = Manual.local(local(host, written));
            if (line.equals("systemctl restart haproxy")) {
                startHaproxy(host);
            } else if (line.equals("systemctl restart pgbouncer")) {
                startPgbouncer(host);
            } else if (line.startsWith(file(host, "pgbouncer-callback").toString())) {
                startScript(host, line);
            } else {
                ToolRun run = shell(line);
                assertThat(run.code()).as("%s%n%s", line, run.output()).isZero();
                output = run.output();
            }
        }
        return output;
    }

    ToolRun shell(String line) throws Exception {
        String tool =
                lab.toolOf(LabPlan.Product.MATRIARCH).stream()
                        .collect(Collectors.joining("' '", "'", "'"));
        String script = "matriarchctl() { " + tool + " \"$@\"; }; " + line;
        return lab.run(
                List.of(
                        "env",
                        "PGUSER=postgres",
                        "PGPASSWORD=" + lab.password(),
                        "sh",
                        "-c",
                        script),
                "");
    }

    private String local(int host, String text) throws IOException {
        String rest = "127.0.0.1:" + lab.members().get(0).restPort();
        // The lab has no certificates.
        return text.replace("--tls-cert /etc/pgbouncer/server.pem", "--no-tls")
                .replaceAll(
                        "/etc/(pgbouncer|haproxy|matriarch)|/var/(lib|run)/postgresql",
                        file(host, "").toString())
                .replace(
                        "--cacert demo/ca.crt --user admin https://192.168.1.11:8008",
                        "http://" + rest)
                .replaceAll("(?<=listen_port = |-p )6432", ports.get(host).toString())
                .replace("listen_addr = *", "listen_addr = 127.0.0.1")
                .replace("port=5000", "port=" + haproxy.get(0))
                .replace("*:5000", "127.0.0.1:" + haproxy.get(0))
                .replace("*:5001", "127.0.0.1:" + haproxy.get(1))
                .replaceAll(" +(user|group) haproxy\n", "");
    }

    private Path localized(int host, String name) throws IOException {
        Path file = file(host, name);
        return Files.writeString(file, Manual.local(local(host, Files.readString(file))));
    }

    private void startHaproxy(int host) throws Exception {
        String file = localized(host, "haproxy.cfg").toString();
        lab.startBeside(
                List.of(OutsidePrograms.installed("haproxy"), "-db", "-f", file), "haproxy.log");
    }

    void startPgbouncer(int host) throws Exception {
        String file = localized(host, "pgbouncer.ini").toString();
        List<String> command = List.of(OutsidePrograms.installed("pgbouncer", "servers"), file);
        pgbouncers.put(host, lab.startBeside(command, "pgbouncer" + host + ".log"));
    }

    private void startScript(int host, String line) throws Exception {
        localized(host, "pgbouncer-callback");
        Process script = lab.startBeside(List.of(line.split(" ")), "callback.log");
        if (!line.contains(" watch")) {
            assertThat(script.waitFor()).as(line).isZero();
        }
    }

    /** Whether a member has paused the pooler. */
    public boolean isPaused(int host) throws Exception {
        ToolRun databases = console(host, "SHOW DATABASES");
        assertThat(databases.code()).as(databases.output()).isZero();
        return databases
                .output()
                .lines()
                .anyMatch(row -> row.matches("matriarch_primary\\|.*\\|1\\|[01]"));
    }

    /** Runs a command on the admin console, as an operator would. */
    public ToolRun console(int host, String command) throws Exception {
        List<String> words = new ArrayList<>(List.of("env", "PGPASSWORD=" + PASSWORD));
        words.add(lab.binaries().postgres().resolve("psql").toString());
        words.addAll(List.of("-XAt", "-h", "127.0.0.1", "-p", ports.get(host).toString()));
        words.addAll(List.of("-U", "matriarch", "-d", "pgbouncer", "-c", command));
        return lab.run(words, "");
    }
}
