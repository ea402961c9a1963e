package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.cli.client.ConfiguredSessions;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.FormerUnit;
import io.matriarch.cli.generate.HaproxyFile;
import io.matriarch.cli.generate.KeepalivedFile;
import io.matriarch.cli.generate.PrimaryFollower;
import io.matriarch.cli.generate.SystemdUnit;
import io.matriarch.cli.terminal.Console;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.Programs;
import io.matriarch.engine.config.value.HostPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is written for programs that lead clients, and what these say of it themselves. */
class GenerateTest {
    private static final String REPLICA = "\"state\":\"running\",\"role\":\"replica\"";
    private static final String STANDBY_CHECK = "GET /replica?replication_state=streaming&lag=16MB";

    @TempDir private Path folder;

    /** Names and addresses as operators have them, in no program's taste. */
    private static CtlRun unusual() throws IOException {
        return new CtlRun()
                .calledAs(Surroundings.OWN_NAME)
                .key("leader", "db one")
                .key("members/db one", member("10.0.0.1:5432", "http://10.0.0.1:8008"))
                .key("members/db_one", member("db_one:5433", "http://db_one:8008"))
                .key("members/база", member("[fd00::3]:5432", "https://[fd00::4]:8443"));
    }

    private static String member(String postgres, String api) {
        return "{\"conn_url\":\"postgres://%s/postgres\",\"api_url\":\"%s/patroni\",%s}"
                .formatted(postgres, api, REPLICA);
    }

    private static String generated(CtlRun ctl, String... words) {
        return typing("", ctl, words);
    }

    private static String typing(String input, CtlRun ctl, String... words) {
        List<String> all = new ArrayList<>(List.of("generate"));
        all.addAll(List.of(words));
        CtlRun.Result result = ctl.run(input, all.toArray(String[]::new));
        assertThat(result.code()).as(result.err()).isZero();
        return result.out();
    }

    private static String refused(CtlRun ctl, String... words) {
        CtlRun.Result result = ctl.run("", words);
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).hasLineCount(1);
        return result.err().strip();
    }

    /** What follows the reminder of the usage. */
    private static String misused(CtlRun ctl, String... words) {
        CtlRun.Result result = ctl.run("", words);
        assertThat(result.code()).isEqualTo(2);
        return result.err().substring(result.err().lastIndexOf("\n\n")).strip();
    }

    /** The program's own check of its file. */
    private void checked(String text, String program, String... words) throws IOException {
        Path file = Files.writeString(folder.resolve(program + ".service"), text);
        List<String> command = new ArrayList<>(List.of(installed(program)));
        command.addAll(List.of(words));
        command.add(file.toString());
        Programs.run(command);
    }

    private static String installed(String program) {
        Optional<Path> found =
                Programs.onPath(program)
                        .or(() -> Optional.of(Path.of("/usr/sbin", program)))
                        .filter(Files::isExecutable);
        Assumptions.assumeTrue(
                found.isPresent(), "no " + program + " found; dev/provision clients installs it");
        return found.orElseThrow().toString();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void haproxyKeepsAPrimaryWithSlowTlsHandshakes(boolean fastChecks) throws Exception {
        String program = installed("haproxy");
        List<Integer> ports = LoopbackPorts.free(2);
        try (OverloadedMember member = new OverloadedMember(folder, Duration.ofSeconds(2))) {
            String text =
                    new HaproxyFile(
                                    "demo",
                                    List.of(member.route()),
                                    ports.get(0),
                                    ports.get(1),
                                    fastChecks,
                                    Optional.of(member.files.authority().toString()))
                            .text()
                            .replace("*:", "127.0.0.1:")
                            .replaceAll(" +(user|group) haproxy\n", "");
            Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
            Process haproxy =
                    new ProcessBuilder(program, "-db", "-f", file.toString())
                            .redirectErrorStream(true)
                            .redirectOutput(folder.resolve("haproxy.log").toFile())
                            .start();
            try (Socket session =
                    await().ignoreException(ConnectException.class)
                            .until(
                                    () -> new Socket("127.0.0.1", ports.get(0)),
                                    Socket::isConnected)) {
                await().atMost(Duration.ofSeconds(20)).until(() -> member.passedChecks() >= 3);
                assertThat(folder.resolve("haproxy.log"))
                        .content()
                        .doesNotContain("primary/a is DOWN");

                member.demote();
                session.setSoTimeout(20_000);
                assertThat(session.getInputStream().read())
                        .as("the end of the session")
                        .isEqualTo(-1);
            } finally {
                haproxy.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    @Tag("long")
    void keepalivedsCheckPassesWithASlowTlsHandshake() throws Exception {
        installed("curl");
        try (OverloadedMember member = new OverloadedMember(folder, Duration.ofSeconds(2))) {
            assertThat(keepalivedCheck(member, member.files.authority())).isZero();
            assertThat(keepalivedCheck(member, member.files.otherAuthority())).isEqualTo(60);
        }
    }

    /** The exit code of curl. */
    private static int keepalivedCheck(OverloadedMember member, Path ca) throws Exception {
        Optional<String> caFile = Optional.of(ca.toString());
        String text =
                new KeepalivedFile("demo", member.route(), List.of(), "127.0.0.9/8", "lo", caFile)
                        .text();
        Matcher script = Pattern.compile(" script \"(.*)\"").matcher(text);
        assertThat(script.find()).isTrue();
        return new ProcessBuilder(script.group(1).split(" ")).start().waitFor();
    }

    @Test
    @Tag("long")
    void haproxyDropsAPrimaryOfAnotherCa() throws Exception {
        List<Integer> ports = LoopbackPorts.free(2);
        try (OverloadedMember member = new OverloadedMember(folder, Duration.ZERO)) {
            Optional<String> ca = Optional.of(member.files.otherAuthority().toString());
            String text =
                    new HaproxyFile(
                                    "demo",
                                    List.of(member.route()),
                                    ports.get(0),
                                    ports.get(1),
                                    false,
                                    ca)
                            .text()
                            .replace("*:", "127.0.0.1:")
                            .replaceAll(" +(user|group) haproxy\n", "");
            Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
            Path log = folder.resolve("haproxy.log");
            Process haproxy =
                    new ProcessBuilder(installed("haproxy"), "-db", "-f", file.toString())
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            try {
                await().until(() -> Files.readString(log).contains("primary/a is DOWN"));
                assertThat(member.passedChecks()).isZero();
            } finally {
                haproxy.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void healthChecksWithTlsNeedACa() throws IOException {
        try (CtlRun ctl = unusual()) {
            assertThat(refused(ctl, "generate", "haproxy")).contains("--ca-file", "--insecure");
            assertThat(refused(ctl, "generate", "haproxy", "--ca-file", "ca.crt"))
                    .contains("absolute path");
            assertThat(generated(ctl, "haproxy", "--ca-file", "/ca.crt"))
                    .contains(" ssl verify required ca-file /ca.crt check ");
            assertThat(generated(ctl, "pgbouncer", "--part", "callback", "--ca-file", "/ca.crt"))
                    .contains("\nca=/ca.crt\n");
        }
    }

    @Test
    void onlyItsOwnerAndGroupCanReadAPasswordFile() throws IOException {
        Path file = Files.createFile(folder.resolve("pool_passwd"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        String[] words =
                ("generate pgpool --part accounts --user app --force -o " + file).split(" ");
        try (CtlRun ctl = new CtlRun()) {
            if (Files.getAttribute(file, "unix:uid").equals(0)) {
                assertThat(ctl.run("secret\n", words).err()).contains("chown postgres");
                assertThat(file).isEmptyFile();
                Files.setAttribute(file, "unix:uid", 1);
            }
            assertThat(ctl.run("secret\n", words).code()).isZero();
        }
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void haproxyTakesEveryMember() throws IOException {
        try (CtlRun ctl = unusual()) {
            String text = ctl.run("", "-k", "generate", "haproxy", "--port", "6000").out();
            assertThat(text)
                    .contains("bind *:6000\n", "bind *:6001\n")
                    .contains("OPTIONS /replica?replication_state=streaming&lag=16MB\n")
                    .contains("    server db_one 10.0.0.1:5432 check port 8008\n")
                    .contains("    server db_one_2 db_one:5433 check port 8008\n")
                    .contains("    server ____ [fd00::3]:5432 check addr 127.80.8.3 port 6000\n")
                    .contains("    bind 127.80.8.3:6000\n")
                    .contains("    server ____ [fd00::4]:8443 ssl verify none check port 8443\n");
            // Nobody is to be asked for that name.
            checked(text.replace(" db_one:", " 127.0.0.1:"), "haproxy", "-c", "-f");
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false,''", "false,true,2s", "true,false,4s", "true,true,4s"})
    void haproxyAllowsSlowChecksOnlyWithTls(boolean tls, boolean fastChecks, String timeout)
            throws IOException {
        HostPort address = new HostPort(List.of("127.0.0.1"), 8008);
        RoutedMember member = new RoutedMember("a", address, address, tls);
        String text =
                new HaproxyFile("demo", List.of(member), 5000, 5001, fastChecks, Optional.empty())
                        .text();
        assertThat(
                        Pattern.compile("timeout check (.*)")
                                .matcher(text)
                                .results()
                                .map(found -> found.group(1))
                                .collect(Collectors.joining(",")))
                .isEqualTo(timeout);
        checked(text, "haproxy", "-c", "-f");
    }

    @Test
    void nginxTakesItsFileAndTheCallbacks() throws IOException {
        try (CtlRun ctl = unusual().threeMembers()) {
            ctl.answers("GET /primary", 200, "{\"state\": \"running\", \"role\": \"primary\"}");
            Path upstreams = folder.resolve("upstreams.conf");
            ctl.answers(STANDBY_CHECK, 200, "{}");
            String callback = ctl.run("", "-k", "generate", "nginx", "--part", "callback").out();
            Path script = script(callback, upstreams);
            Programs.run(List.of(script.toString(), "write"));
            assertThat(upstreams)
                    .content()
                    .contains("upstream primary {\n    server 127.0.0.1:15431;\n}")
                    .contains("    server [fd00::3]:5432 fail_timeout=5s;\n")
                    .contains("    server 127.0.0.1:15431 backup;\n");
            ctl.answers(STANDBY_CHECK, 503, "{}");
            Programs.run(List.of(script.toString(), "write"));
            assertThat(upstreams).content().doesNotContain("fail_timeout", "backup");
            String text =
                    generated(ctl, "nginx", "--port", "6000,7000")
                            .replace(PrimaryFollower.NGINX.file(), upstreams.toString())
                            .replace("/run/nginx.pid", folder.resolve("pid").toString());
            assertThat(text).contains("listen 6000 ", "listen 7000 ");
            checked(text, "nginx", "-t", "-e", "stderr", "-c");
        }
    }

    /** The script as an operator adapts it: its file, and how the program reads it. */
    private Path script(String text, Path file) throws IOException {
        Matcher played = Pattern.compile("@(http://127[^/]*)/primary").matcher(text);
        assertThat(played.find()).isTrue();
        String here =
                // Members that are not played here would be asked for real.
                text.replaceAll("@https?://(?!127)[^/]*/primary", "@" + played.group(1) + "/none")
                        .replace("/run/nginx.pid", folder.resolve("pid").toString())
                        .replace("file=" + PrimaryFollower.NGINX.file(), "file=" + file)
                        .replace(
                                "'sudo --non-interactive /usr/sbin/nginx -s reload'",
                                "'cp " + file + " " + file + ".read'");
        Path script = Files.writeString(folder.resolve("callback"), here);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return script;
    }

    @Test
    void aCallbackThatWasEndedHalfwayIsMadeUpFor() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            ctl.answers("GET /primary", 200, "{\"state\": \"running\", \"role\": \"primary\"}");
            Path file = folder.resolve("upstreams.conf");
            Path read = folder.resolve("upstreams.conf.read");
            Path open = folder.resolve("upstreams.conf.open");
            List<String> callback =
                    List.of(
                            script(generated(ctl, "nginx", "--part", "callback"), file).toString(),
                            "on_role_change",
                            "primary",
                            "demo");
            Files.writeString(file, "the former primary");
            Programs.run(callback);
            assertThat(read).hasSameTextualContentAs(file).content().contains("127.0.0.1:15431");
            assertThat(open).doesNotExist();

            Files.delete(read);
            Programs.run(callback);
            assertThat(read).as("nothing has changed").doesNotExist();

            Files.createFile(open);
            Programs.run(callback);
            assertThat(read).exists();
            assertThat(open).doesNotExist();
        }
    }

    /** A run as root leaves files that the daemon's user can delete, but not write. */
    @ParameterizedTest
    @ValueSource(strings = {"write", "on_role_change"})
    void aCallbackReplacesReadOnlyFiles(String action) throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            ctl.answers("GET /primary", 200, "{\"state\": \"running\", \"role\": \"primary\"}");
            Path file = folder.resolve("upstreams.conf");
            for (String suffix : List.of("", ".lock", ".open", ".new")) {
                Files.setPosixFilePermissions(
                        Files.createFile(Path.of(file + suffix)),
                        PosixFilePermissions.fromString("r--r--r--"));
            }
            List<String> command = new ArrayList<>();
            if (Files.isWritable(file)) {
                command.addAll(
                        List.of(
                                "setpriv",
                                "--bounding-set=-dac_override",
                                "--inh-caps=-dac_override"));
            }
            command.add(script(generated(ctl, "nginx", "--part", "callback"), file).toString());
            command.add(action);
            Programs.run(command);

            assertThat(file).content().contains("127.0.0.1:15431");
        }
    }

    @Test
    void keepalivedTakesTheFileOfEachHost() throws IOException {
        // It refuses the loopback interface. Nothing is done to this one.
        String device =
                NetworkInterface.networkInterfaces()
                        .map(NetworkInterface::getName)
                        .filter(name -> !name.equals("lo"))
                        .findFirst()
                        .orElse("eth0");
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            String text =
                    generated(
                            ctl,
                            "keepalived",
                            "--member",
                            "pg2",
                            "--address",
                            "127.0.0.100/8",
                            "--interface",
                            device);
            assertThat(text)
                    .contains(
                            "interface " + device + "\n", "127.0.0.100/8\n", "--output /dev/null");
            // Its check ends itself by a signal when it has looked at a script as another account.
            checked(
                    text.replace("script_user nobody", "script_user root"),
                    "keepalived",
                    "-t",
                    "-f");
            assertThat(misused(ctl, "generate", "keepalived", "--address", "10.0.0.9/24"))
                    .isEqualTo(
                            "Error: keepalived requires --member with the name of the"
                                    + " member on its host, one of pg1,"
                                    + " pg2, pg3");
            assertThat(
                            refused(
                                    ctl,
                                    "generate",
                                    "keepalived",
                                    "-m",
                                    "pg1",
                                    "--address",
                                    "10.0.0.9 dev eth1"))
                    .contains("as 192.168.1.100/24, not \"10.0.0.9 dev eth1\"");
        }
    }

    /** One text of the unit: the manual shows these lines too. */
    @Test
    void systemdTakesTheUnitOfTheManual() throws IOException {
        Path home = Files.createDirectories(folder.resolve("a 100% home/bin")).getParent();
        Path program = Files.writeString(home.resolve("bin/matriarch"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        String manual = Files.readString(Path.of("..", "docs", "operating.md"));
        List<String> explained =
                Pattern.compile("(?m)^\\| `(\\w+=\\w+)` \\|")
                        .matcher(manual)
                        .results()
                        .map(line -> line.group(1))
                        .toList();
        assertThat(explained).hasSizeGreaterThan(2);
        try (CtlRun ctl = new CtlRun()) {
            assertThat(generated(ctl, "systemd").lines())
                    .containsAll(explained)
                    .contains(
                            "ExecStart=/opt/matriarch/bin/matriarch run"
                                    + " /etc/matriarch/matriarch.yml");
            assertThat(refused(ctl, "generate", "systemd", "--user", "a:b"))
                    .isEqualTo("Error: Invalid user name for a systemd unit: \"a:b\"");
        }
        String text =
                new SystemdUnit(
                                program.toString(),
                                "/etc/my \"file\".yml",
                                Map.of(),
                                Optional.of("pg"))
                        .text(FormerUnit.NONE);
        assertThat(text)
                .contains("User=pg\n")
                .contains("/a 100%% home/bin/matriarch\" run \"/etc/my \\\"file\\\".yml\"\n");
        checked(text, "systemd-analyze", "--man=no", "verify");
    }

    @Test
    void aUnitIsGeneratedForAnEmptyConfigurationFile() throws IOException {
        String file = Files.createFile(folder.resolve("empty.yml")).toString();
        try (CtlRun ctl = new CtlRun()) {
            CtlRun.Result result = ctl.run("", "-c", file, "generate", "systemd");
            assertThat(result.code()).as(result.err()).isZero();
            assertThat(result.out()).contains(file, "RequiresMountsFor=/var/lib/postgresql");
            assertThat(result.err()).contains("only the default directories");
        }
    }

    @Test
    void poolersSitBehindHaproxyOrFollowByThemselves() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            assertThat(generated(ctl, "pgbouncer", "--no-tls", "--user", "look up"))
                    .contains("* = host=127.0.0.1 port=5000\n", "listen_port = 6432\n")
                    .contains("auth_user = look up\n");
            assertThat(generated(ctl, "pgbouncer", "--no-tls", "--direct", "--port", "7432"))
                    .contains("%include " + PrimaryFollower.PGBOUNCER.file() + "\n")
                    .contains("listen_port = 7432\n")
                    .doesNotContain("host=127.0.0.1", "auth_user");
            assertThat(generated(ctl, "pgbouncer", "--part", "callback", "--port", "7432"))
                    .contains("\nhost=127.0.0.1,port=15431@http://127.0.0.1:")
                    .contains("-p 7432 -U pgbouncer");
            assertThat(generated(ctl, "pgpool", "--no-tls")).contains("port = 9999\n");
            assertThat(ctl.requests).as("nobody is asked for a state").isEmpty();
        }
    }

    @Test
    void adminUserAddsWhatTheDaemonsNeed() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            assertThat(generated(ctl, "pgbouncer", "--no-tls"))
                    .doesNotContain("admin_users", "matriarch_primary");
            assertThat(generated(ctl, "pgbouncer", "--no-tls", "--admin-user", "ha"))
                    .contains("\nadmin_users = ha\n")
                    .contains("\nmatriarch_primary = host=127.0.0.1 port=5000 dbname=postgres\n");
            assertThat(refused(ctl, "generate", "pgbouncer", "--no-tls", "--admin-user", "a,b"))
                    .contains("admin_users");
        }
    }

    @Test
    void clearTextPasswordComesWithAWarning() throws IOException {
        try (CtlRun ctl = new CtlRun()) {
            String[] words = "generate pgbouncer --part accounts --user app".split(" ");
            assertThat(ctl.run("secret\n", words).err()).contains("clear text", "--part secrets");
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "pgbouncer, app, it's \"so\", `\"app\" \"it's \"\"so\"\"\"`",
                "pgpool, app, it's \"so\": x, `app:TEXTit's \"so\": x`",
            })
    void aPasswordIsWrittenAsThePoolerReadsIt(
            String program, String user, String password, String line) throws IOException {
        try (CtlRun ctl = new CtlRun()) {
            assertThat(typing(password + "\n", ctl, program, "--part", "accounts", "--user", user))
                    .isEqualTo(line + "\n");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "traefik | Cannot generate a configuration for \"traefik\"; choose one of haproxy, pgbouncer,"
                        + " keepalived, nginx, pgpool, systemd, cluster, files, member, certificates, directory",
                "haproxy --part callback | --part cannot be used with haproxy, which accepts --port, --fast-checks, --ca-file",
                "nginx --ca-file /a | --ca-file applies to nginx only with --part callback",
                "nginx --part accounts | nginx has no password file: it forwards connections without authenticating them",
                "pgpool --part callback | pgpool has no callback script: it connects to the primary through HAProxy",
                "pgpool --part secrets --user x | --part secrets applies only to pgbouncer",
                "pgbouncer --part secrets | --part secrets requires --user NAME, and cannot be used with --offline",
                "pgbouncer --part accounts | --part accounts requires --user NAME",
                "keepalived --member pg1 | keepalived requires the virtual IP address, for example"
                        + " --address 192.168.1.100/24",
                "pgpool --user x | --user applies to pgpool only with --part accounts",
            })
    void whatCannotBeIsOneSentence(String words, String sentence) throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            assertThat(misused(ctl, ("generate " + words).split(" ")))
                    .isEqualTo("Error: " + sentence);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "65535", "5000,5000", "1,2,3", "http"})
    void aPortIsOne(String port) throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            CtlRun.Result result = ctl.run("", "generate", "haproxy", "--port", port);
            assertThat(result.code()).isEqualTo(2);
            assertThat(result.err()).contains("'" + port + "' is not a port, or two");
        }
    }

    @Test
    void membersThatHaveNotSaidWhereTheyAreAreNamed() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers().key("members/pg4", "{}")) {
            CtlRun.Result result = ctl.run("", "generate", "haproxy");
            assertThat(result.out()).contains("server pg3 ").doesNotContain("pg4");
            assertThat(result.err())
                    .isEqualTo(
                            "Skipped members that have not published their address:"
                                    + " pg4. Generate the file again when they are running.\n");
        }
        try (CtlRun ctl = new CtlRun()) {
            assertThat(refused(ctl, "generate", "haproxy")).contains("or use --offline");
        }
    }

    @Test
    void aFileIsReplacedOnlyWhenToldSoAndKeepsItsMode() throws IOException {
        Path file = folder.resolve("haproxy.cfg");
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            assertThat(generated(ctl, "haproxy", "--output", file.toString())).isEmpty();
            assertThat(Files.getPosixFilePermissions(file))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
            Files.writeString(file, "the operator's");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
            assertThat(refused(ctl, "generate", "haproxy", "-o", link.toString()))
                    .isEqualTo("Error: " + link + " already exists; use --force to overwrite it");
            assertThat(file).hasContent("the operator's");

            generated(ctl, "haproxy", "-o", link.toString(), "--force");
            assertThat(link).isSymbolicLink();
            assertThat(file).content().contains("backend primary");
            assertThat(Files.getPosixFilePermissions(file))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));

            assertThat(refused(ctl, "generate", "haproxy", "-o", folder + "/none/cfg"))
                    .isEqualTo(
                            "Error: Could not write "
                                    + folder
                                    + "/none/cfg: its directory does not exist");
            assertThat(refused(ctl, "generate", "haproxy", "-o", folder.toString(), "--force"))
                    .endsWith(" is a directory; --output needs a file name");
        }
        try (var left = Files.list(folder)) {
            assertThat(left).containsExactlyInAnyOrder(file, link);
        }
    }

    /** Before the cluster runs there is nothing but the file. */
    @Test
    void theConfigurationAloneIsEnough() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("tool.yml"),
                        """
                        scope: batman
                        postgresql: {connect_address: '10.0.0.1:5433'}
                        ctl: {members: ['10.0.0.1:8008', 'https://node2:8009'], cacert: /ca.crt}
                        """);
        assertThat(configured("-c", file.toString(), "generate", "haproxy", "--offline"))
                .contains("PostgreSQL cluster \"batman\"")
                .contains("server 10.0.0.1 10.0.0.1:5433 check port 8008\n")
                .contains(
                        "server node2 node2:5433 check ",
                        "server node2 node2:8009 ssl verify required ca-file /ca.crt ");
        assertThat(
                        configured(
                                "-c",
                                file.toString(),
                                "--members",
                                "node3:8008",
                                "generate",
                                "haproxy",
                                "--offline"))
                .contains("server node3 node3:5433 check port 8008\n")
                .doesNotContain("node2");
        // A member's own file names itself alone.
        Files.writeString(
                file,
                "scope: batman\nrestapi: {listen: '10.0.0.1:8008', connect_address: '10.0.0.1:8008'}\n");
        assertThat(configured("-c", file.toString(), "generate", "haproxy", "--offline"))
                .isEqualTo(
                        "Error: No members are configured; set ctl.members in the"
                                + " configuration file, or use --members HOST:PORT,...\n");
    }

    static String configured(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
        Console console = new Console(new ByteArrayInputStream(new byte[0]), both, both, false);
        Ctl.run(
                new Surroundings(
                        Surroundings.OWN_NAME,
                        console,
                        Map.of(),
                        CtlRun.NOON,
                        new ConfiguredSessions(Map.of(), console, Optional.empty()),
                        duration -> {}),
                Arrays.copyOf(words, words.length));
        return out.toString(StandardCharsets.UTF_8);
    }
}
