package io.matriarch.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.tls.TestAuthority;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client certificates, with keys in the formats that libpq reads. */
@Tag("real")
@Tag("long")
class ClientKeysTest {
    private static final String PASSWORD = "k3y#'pass=word";
    private static final String ENCRYPTED = " -passout pass:" + PASSWORD;

    /** The type of a key, and the openssl command that converts it. */
    private static final List<String> FORMATS =
            List.of(
                    "rsa pkey",
                    "rsa rsa -traditional",
                    "rsa rsa -traditional -outform DER",
                    "rsa rsa -traditional -des3" + ENCRYPTED,
                    "rsa rsa -traditional -aes256" + ENCRYPTED,
                    "rsa pkcs8 -topk8 -nocrypt -outform DER",
                    "rsa pkcs8 -topk8 -v2 des3" + ENCRYPTED,
                    "rsa pkcs8 -topk8 -v1 PBE-SHA1-3DES" + ENCRYPTED,
                    "ec pkey",
                    "ec ec",
                    "ec ec -outform DER",
                    "ec ec -aes128" + ENCRYPTED,
                    "ec pkcs8 -topk8" + ENCRYPTED,
                    "ec pkcs8 -topk8 -v2 aes192 -v2prf hmacWithSHA512" + ENCRYPTED,
                    "ec pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1" + ENCRYPTED,
                    "ed25519 pkey",
                    "rsa-pss pkey");

    @TempDir Path base;

    private TestAuthority authority;

    @BeforeEach
    void createCertificates() throws IOException {
        authority = new TestAuthority(Files.createDirectory(base.resolve("tls")));
        authority.issue("server", "server", "serverAuth", "IP:127.0.0.1,DNS:localhost");
        for (String type : List.of("rsa", "ec", "ed25519", "rsa-pss")) {
            String curve = type.equals("ec") ? " -pkeyopt ec_paramgen_curve:P-256" : "";
            openssl(
                    "req -newkey %s%s -nodes -subj /CN=client -keyout %s -out %s"
                            .formatted(type, curve, file(type + ".key"), file("client.csr")));
            openssl(
                    "x509 -req -days 2 -in %s -CA %s -CAkey %s -CAcreateserial -out %s"
                            .formatted(
                                    file("client.csr"),
                                    file("ca.pem"),
                                    file("ca.key"),
                                    file(type + ".pem")));
        }
    }

    @Test
    void theDaemonReadsEveryKeyThatLibpqReads() throws Exception {
        try (Node node = tlsNode("a")) {
            node.mustRun(new PostgresAction.Bootstrap());
            requireCertificates(node);
            Map<String, String> keys = Addresses.local(node.config(), node.config().superuser());
            SoftAssertions softly = new SoftAssertions();
            for (String format : FORMATS) {
                keys.putAll(clientFiles(format));
                Files.setOwner(Path.of(keys.get("sslkey")), Files.getOwner(authority.file("")));
                softly.assertThat(psql(keys)).as(format).isEqualTo("connected\n");
                softly.assertThatCode(() -> Sql.monitor(keys).close())
                        .as(format)
                        .doesNotThrowAnyException();
            }
            softly.assertAll();

            keys.put("sslrootcert", file("other.pem"));
            assertThatThrownBy(() -> Sql.monitor(keys)).hasMessageContaining("SSL error");
            keys.putAll(clientFiles("ec pkcs8 -topk8" + ENCRYPTED));
            keys.put("sslpassword", "wrong");
            assertThatThrownBy(() -> Sql.monitor(keys)).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void cloneAndRewindWorkWithoutSecretsOnCommandLines() throws Exception {
        try (Node a = tlsNode("a");
                Node b = tlsNode("b")) {
            Path commands = base.resolve("commands.log");
            Map<String, String> files = clientFiles("ec pkcs8 -topk8" + ENCRYPTED);
            for (Node node : List.of(a, b)) {
                node.parameters.put("archive_command", "true secret-token");
                node.prefix = new ArrayList<>(Node.PREFIX);
                node.prefix.addAll(
                        List.of(
                                "sh",
                                "-c",
                                "echo \"$*\" >>\"$0\"; exec \"$@\"",
                                commands.toString()));
                PostgresConfig config = withKeys(node.config(), files);
                node.effective = () -> config;
                node.reopen();
            }
            a.mustRun(new PostgresAction.Bootstrap());
            requireCertificates(a);
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            b.mustRun(new PostgresAction.Promote(0));
            PostgresConfig config = b.effective.get();
            try (var connection = Sql.unhurried(Addresses.local(config, config.superuser()))) {
                connection.createStatement().execute("CHECKPOINT");
            }
            a.mustRun(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));

            assertThat(Files.readString(commands))
                    .contains("pg_basebackup", "pg_rewind")
                    .doesNotContain("k3y", "secret-token", "password=");
        }
    }

    /** Adds the libpq keys to each section of {@code postgresql.authentication}. */
    private static PostgresConfig withKeys(PostgresConfig config, Map<String, String> keys)
            throws ReflectiveOperationException {
        RecordComponent[] components = PostgresConfig.class.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = components[i].getAccessor().invoke(config);
            if (values[i] instanceof Credentials credentials) {
                Map<String, String> all = new HashMap<>(credentials.values());
                all.putAll(keys);
                values[i] = new Credentials(all);
            }
        }
        return PostgresConfig.class.getConstructor(types).newInstance(values);
    }

    private Node tlsNode(String name) throws IOException {
        Node node = new Node(base, name);
        node.useSlots = false;
        node.parameters.put("ssl", "on");
        node.parameters.put("ssl_ca_file", file("ca.pem"));
        node.parameters.put("ssl_cert_file", file("server.pem"));
        node.parameters.put("ssl_key_file", makePrivate("server.key"));
        node.reopen();
        return node;
    }

    private static void requireCertificates(Node node) throws IOException {
        Files.writeString(
                node.data().resolve("pg_hba.conf"),
                "hostssl all,replication all 127.0.0.1/32 scram-sha-256 clientcert=verify-ca\n");
        node.mustRun(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
        node.mustRun(new PostgresAction.StartPrimary(node.startTimeout));
    }

    private Map<String, String> clientFiles(String format) throws IOException {
        String[] parts = format.split(" ", 2);
        Files.deleteIfExists(authority.file("client.key"));
        openssl(
                "%s -in %s -out %s"
                        .formatted(parts[1], file(parts[0] + ".key"), file("client.key")));
        Map<String, String> keys = new HashMap<>();
        keys.put("sslmode", "verify-full");
        keys.put("sslrootcert", file("ca.pem"));
        keys.put("sslcert", file(parts[0] + ".pem"));
        keys.put("sslkey", makePrivate("client.key"));
        keys.put("sslpassword", PASSWORD);
        return keys;
    }

    private String makePrivate(String name) throws IOException {
        Files.setPosixFilePermissions(
                authority.file(name), PosixFilePermissions.fromString("rw-------"));
        Files.setOwner(authority.file(name), Files.getOwner(base));
        return file(name);
    }

    private static String psql(Map<String, String> keys) throws IOException {
        Process process =
                new ProcessBuilder(
                                Node.binaries().resolve("psql").toString(),
                                "-XAtwc",
                                "select 'connected'",
                                ConnInfo.write(keys, PostgresFeature.TESTED.last()))
                        .redirectErrorStream(true)
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void openssl(String arguments) {
        authority.openssl(arguments.split(" "));
    }

    private String file(String name) {
        return authority.file(name).toString();
    }
}
