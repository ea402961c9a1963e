package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.generate.Passwords;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.conformance.server.Programs;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.tls.CertificateCheck;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of {@code generate cluster}, {@code member} and {@code certificates}. */
class GenerateClusterTest {
    private static final String THREE = "a=127.0.0.11 b=[::1] c=DB.example";

    @TempDir private Path directory;

    @Test
    void writesValidPrivateFiles() throws Exception {
        succeeds(create(THREE + " --client-host db.example"));
        for (String member : List.of("a", "b", "c")) {
            ConfigCheck check = config(member);
            assertThat(check.problems()).isEmpty();
            assertThat(check.remarks()).isEmpty();
            assertThat(check.text("bootstrap.dcs.synchronous_mode")).contains("true");
            assertThat(check.text("bootstrap.dcs.failsafe_mode")).isEmpty();
            assertThat(check.text("postgresql.data_dir")).contains("/var/lib/pgsql/demo");
            certificate(member).verify(Pem.certificates(file("ca.crt")).get(0).getPublicKey());
            assertThat(certificate(member).getSubjectAlternativeNames())
                    .contains(List.of(2, "db.example"));
            assertThat(file(member).toFile().list())
                    .containsOnly("matriarch.yml", "ca.crt", "member.pem", "install.sh");
        }
        assertThat(config("b").text("raft.self_addr")).contains("[::1]:2222");
        assertThat(config("c").text("postgresql.listen")).contains("*:5432");
        assertThat(
                        read("a/matriarch.yml")
                                .lines()
                                .filter(line -> line.contains(" password: "))
                                .map(String::strip))
                .hasSize(4)
                .doesNotHaveDuplicates();
        try (Stream<Path> files = Files.walk(file(""))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a=h1 b=h2 c=h3                |                                                    | true
            a=h1 b=h2 --witness w=h3      |                                                    | false
            a=h1                          |                                                    | false
            a=h1 b=h2 c=h3                | tags: {nosync: true}                               | false
            a=h1 b=h2 c=h3                | bootstrap: {dcs: {synchronous_mode_strict: false}} | false
            a=h1 b=h2 c=h3                | bootstrap: {dcs: {synchronous_mode: false}}        |
            a=h1 b=h2 c=h3 --asynchronous |                                                    |
            """)
    void isStrictIfAStandbyCanBeSpared(String members, String settings, String strict)
            throws Exception {
        Path more =
                Files.writeString(
                        directory.resolve("more.yml"),
                        settings == null ? "namespace: /n/" : settings);
        succeeds(create(members + " --settings " + more));
        assertThat(config("a").text("bootstrap.dcs.synchronous_mode_strict"))
                .isEqualTo(Optional.ofNullable(strict));
        assertThat(config("a").text("bootstrap.dcs.check_timeline").isPresent())
                .as("what the bootstrap of an asynchronous cluster adds is in the file")
                .isEqualTo(strict == null);
    }

    @Test
    void aThirdMemberDoesNotChangeTheMode() throws Exception {
        succeeds(create("a=h1 b=h2 --witness w=h3"));
        assertThat(generate("member " + file("") + " c=h4").err())
                .contains("set synchronous_mode_strict: true");
        assertThat(config("c").text("bootstrap.dcs.synchronous_mode_strict")).contains("false");
    }

    @ParameterizedTest
    @CsvSource({"/usr/lib/postgresql/12/bin, , ", "/usr/pgsql-13/bin, 1s, 0", "/opt/bin, 1s, 0"})
    void theLogOfSlowQueriesHasNoBindParameters(String binDir, String duration, String length)
            throws Exception {
        succeeds(generate("cluster demo a=h1 --bin-dir " + binDir + " -o " + file("")));
        String parameters = "bootstrap.dcs.postgresql.parameters.";
        assertThat(config("a").text(parameters + "log_min_duration_statement"))
                .isEqualTo(Optional.ofNullable(duration));
        assertThat(config("a").text(parameters + "log_parameter_max_length"))
                .isEqualTo(Optional.ofNullable(length));
    }

    @ParameterizedTest
    @ValueSource(strings = {"files %s", "certificates %s", "member %s b=h2"})
    void secretsFromAGitCheckoutBecomePrivate(String command) throws Exception {
        succeeds(create("a=h1 --database app --backup h9"));
        List<Path> secrets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(file(""))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
                if (Files.readString(file)
                        .matches("(?s).*(-BEGIN PRIVATE|password: (?!secret)|:app:).*")) {
                    secrets.add(file);
                }
            }
        }
        succeeds(generate(command.formatted(file(""))));
        assertThat(secrets)
                .contains(file("secrets/ca.key"), file("app.pgpass"), file(Passwords.FILE))
                .doesNotContain(file("cluster.yml"));
        for (Path file : secrets) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .as(file.toString())
                    .isEqualTo("rw-------");
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("ca.crt"))))
                .isEqualTo("rw-r--r--");
    }

    @Test
    void sitesPreferARemoteStandby() throws Exception {
        succeeds(create("a=h1@east b=h2@west --witness w=h3"));
        assertThat(config("b").text("site")).contains("west");
        assertThat(config("b").text("bootstrap.dcs.synchronous_cross_site"))
                .contains("prefer_remote");
        assertThat(config("b").problems()).isEmpty();
    }

    @Test
    void aWitnessVotesAndGetsNoPassword() throws Exception {
        succeeds(create("a=h1 b=h2 --witness w=h3"));
        assertThat(YamlText.parseMapping(read("w/matriarch.yml"), "w"))
                .containsOnlyKeys("scope", "name", "raft");
        assertThat(read("a/matriarch.yml")).contains("h3:2222").doesNotContain("h3:8008");
    }

    @Test
    void usesTheOperatorsDcsAndSettings() throws Exception {
        Path dcs = Files.writeString(directory.resolve("dcs.yml"), "consul: {host: '127.0.0.1:1'}");
        Path settings = Files.writeString(directory.resolve("more.yml"), "namespace: /mine/");
        succeeds(create("a=h1 b=h2 --asynchronous --dcs " + dcs + " --settings " + settings));
        succeeds(generate("member " + file("") + " c=h3"));
        for (String name : List.of("c/matriarch.yml", "matriarchctl.yml")) {
            assertThat(read(name))
                    .contains("consul:", "/mine/")
                    .doesNotContain("raft:", "short_ttl");
        }
        assertThat(config("c").text("bootstrap.dcs.synchronous_mode")).contains("false");
        assertThat(config("c").text("bootstrap.dcs.failsafe_mode")).contains("true");
    }

    @Test
    void anExistingClusterDoesNotGetFailsafeMode() throws Exception {
        Path dcs = Files.writeString(directory.resolve("dcs.yml"), "etcd3: {host: '127.0.0.1:1'}");
        succeeds(create("a=h1 b=h2 --dcs " + dcs));
        Files.writeString(
                file("cluster.yml"), read("cluster.yml").replaceAll(" +failsafe_mode: true\n", ""));
        succeeds(generate("member " + file("") + " c=h3"));
        assertThat(config("c").text("bootstrap.dcs.failsafe_mode")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a                       | write NAME=HOST
            ../a=h1                 | Invalid member name
            ca.crt=h1               | ca.crt
            a=h1:5432               | without a port
            a=0.0.0.0               | Invalid host
            a=127.0.0.256           | Invalid host
            a=127.0.0.011           | leading zeros
            a=h1 b=h2               | --witness
            a-1=h1 A_1=h2 c=h3      | "A_1" is already in use
            a=h1 b=H1 c=h3          | "h1" is already in use
            a=h1@east b=h2 c=h3     | Only some members have a site
            a=h1 --rest-port 5432   | three different numbers
            a=h1 --database x=      | 1 to 63 bytes
            a=h1 --database pg_x    | PostgreSQL reserves
            a=h1 --database x=replicator | the daemons use it
            a=h1 --database x --database x=y | listed twice
            a=h1 --days 0           | at least 1
            a=h1 --days 9999        | The CA expires
            a=h1 --data-dir data    | absolute
            a=h1 --config-dir /a;b  | special characters
            a=h1 --dcs missing.yml  | Could not read "missing.yml"
            """)
    void refusesBadInputAndLeavesNothing(String arguments, String message) throws Exception {
        fails(create(arguments), message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void md5PasswordsGetRulesThatAcceptThem() throws Exception {
        Path settings =
                Files.writeString(
                        directory.resolve("more.yml"),
                        "postgresql: {parameters: {password_encryption: md5}}");
        succeeds(create("a=h1 --settings " + settings));
        assertThat(read("a/matriarch.yml"))
                .contains("hostssl all all all md5")
                .doesNotContainPattern("hostssl .* scram");
    }

    @Test
    void refusesInvalidSettings() throws Exception {
        Path settings =
                Files.writeString(directory.resolve("more.yml"), "restapi: {verify_client: maybe}");
        fails(create("a=h1 --settings " + settings), "verify_client");
        assertThat(directory.toFile().list()).containsOnly("more.yml");
    }

    @Test
    void addsAMemberAndKeepsEditedFiles() throws Exception {
        succeeds(create(THREE));
        String spec = read("cluster.yml");
        fails(create(THREE), "already exists");
        Files.writeString(file("b/matriarch.yml"), "edited");
        String add = "member " + file("") + " d=h4";
        assertThat(generate(add).err()).hasLineCount(1).contains("b/matriarch.yml");
        // As after an interruption before the last file.
        Files.writeString(file("cluster.yml"), spec);
        succeeds(generate(add));
        fails(generate(add), "already in use");
        assertThat(read("b/matriarch.yml")).isEqualTo("edited");
        assertThat(read("a/matriarch.yml")).contains("h4:2222", "https://h4:8008");
        assertThat(config("d").value("postgresql.authentication"))
                .isPresent()
                .isEqualTo(config("a").value("postgresql.authentication"));
    }

    @Test
    @Tag("real") // As root, the script needs the group postgres.
    void installsRenewedCertificatesAndKeepsAnEditedConfiguration() throws Exception {
        Path target = directory.resolve("etc");
        Path config = target.resolve("matriarch.yml");
        succeeds(create(THREE + " --config-dir " + target));
        install("a");
        assertThatThrownBy(() -> install("b")).hasMessageContaining("for another member");
        succeeds(generate("member " + file("") + " d=h4"));
        install("a");
        assertThat(config).content().contains("h4:2222");

        Files.writeString(config, "# edited\n", StandardOpenOption.APPEND);
        X509Certificate old = certificate("a");
        succeeds(generate("certificates " + file("") + " --days 1000"));
        assertThat(install("a")).contains("kept " + config);
        assertThat(config).content().endsWith("# edited\n");
        assertThat(certificate("a").getNotAfter()).isAfter(old.getNotAfter());
        assertThat(target.resolve("member.pem")).hasContent(read("a/member.pem"));

        Files.move(file(""), directory.resolve("first"));
        succeeds(create(THREE + " --config-dir " + target));
        assertThatThrownBy(() -> install("a")).hasMessageContaining("another cluster or CA");
        Files.copy(
                directory.resolve("first/secrets/ca.key"),
                file("secrets/ca.key"),
                StandardCopyOption.REPLACE_EXISTING);
        fails(generate("certificates " + file("")), "does not match");
    }

    @Test
    void renewedKeysArePrivateEvenIfTheOldOnesWereNot() throws Exception {
        succeeds(create("a=h1"));
        Path key = file("a/member.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        succeeds(generate("certificates " + file("")));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
    }

    @Test
    void refusesACaThatTheMembersDoNotTrust() throws Exception {
        succeeds(create("a=h1"));
        Path other = Files.move(file(""), directory.resolve("other"));
        succeeds(create("a=h1"));
        for (String name : List.of("secrets/ca.crt", "secrets/ca.key")) {
            Files.copy(other.resolve(name), file(name), StandardCopyOption.REPLACE_EXISTING);
        }
        String before = read("a/member.pem");
        fails(generate("certificates " + file("")), "is not from the CA");
        fails(generate("member " + file("") + " b=h2"), "is not from the CA");
        assertThat(read("a/member.pem")).isEqualTo(before);
    }

    @Test
    void aRefusedMemberIsInNoAddressList() throws Exception {
        succeeds(create(THREE));
        Files.writeString(file("d"), "notes");
        fails(generate("member " + file("") + " d=h4"), file("d").toString());
        assertThat(read("a/matriarch.yml") + read("matriarchctl.yml")).doesNotContain("h4:");
    }

    @Test
    void installsNothingFromAnIncompleteCopy() throws Exception {
        Path target = directory.resolve("etc");
        succeeds(create("a=h1 --config-dir " + target));
        Files.writeString(file("a/member.pem"), read("a/member.pem").substring(0, 700));
        assertThatThrownBy(() -> install("a")).hasMessageContaining("missing or incomplete");
        assertThat(target).doesNotExist();
    }

    @Test
    void aClusterMayHaveTheNameOfASubcommand() {
        assertThat(GenerateTest.configured("generate", "nginx", "cluster")).contains("listen 5000");
    }

    private String install(String member) {
        return Programs.run(List.of("sh", file(member + "/install.sh").toString()));
    }

    private CtlRun.Result create(String arguments) throws IOException {
        return generate(
                "cluster demo --bin-dir /usr/pgsql-15/bin -o " + file("") + " " + arguments);
    }

    private static CtlRun.Result generate(String arguments) throws IOException {
        return new CtlRun().run("", ("generate " + arguments).split(" "));
    }

    private static void succeeds(CtlRun.Result result) {
        assertThat(result.code()).as(result.err()).isZero();
    }

    private static void fails(CtlRun.Result result, String message) {
        assertThat(result.err()).contains(message).doesNotContain("Unexpected");
        assertThat(result.code()).isEqualTo(1);
    }

    private Path file(String name) {
        return directory.resolve("demo").resolve(name);
    }

    private String read(String name) throws IOException {
        return Files.readString(file(name));
    }

    private ConfigCheck config(String member) {
        return ConfigLoader.check(
                Optional.of(file(member + "/matriarch.yml")), Map.of(), PlugIns.NONE);
    }

    private X509Certificate certificate(String member) {
        Path pem = file(member + "/member.pem");
        return CertificateCheck.ofKeyPair(pem, pem, Optional.empty());
    }
}
