package io.matriarch.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.tls.TestAuthority;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each way to trust or distrust a server, judged by libpq, too. */
@Tag("real")
@Tag("version-dependent")
class ServerTrustTest {
    @TempDir Path base;

    private TestAuthority authority;

    @Test
    void aConnectionTrustsWhomLibpqTrusts() throws Exception {
        Path folder = Files.createDirectories(base.resolve("certificates"));
        authority = new TestAuthority(folder);
        authority.issue("server", "server", "serverAuth", "IP:127.0.0.1,DNS:localhost");
        Files.createDirectories(folder.resolve("new"));
        Files.createFile(folder.resolve("index.txt"));
        Files.writeString(
                folder.resolve("ca.conf"),
                """
                [ca]
                default_ca = own
                [own]
                database = %s/index.txt
                new_certs_dir = %s/new
                default_md = sha256
                default_crl_days = 2
                """
                        .formatted(folder, folder));
        list("none.crl");
        ca("-revoke", text("server.pem"));
        list("server.crl");
        Path hashed = folderOf("server.crl");
        Files.createSymbolicLink(hashed.resolve("ab12cd34.r0"), Path.of("gone.crl"));
        Path harmless = folderOf("none.crl");
        Files.createSymbolicLink(harmless.resolve("ab12cd34.r0"), Path.of("gone.crl"));
        Path empty = Files.createDirectories(folder.resolve("empty"));
        String ca = text("ca.pem");
        String other = text("other.pem");

        Map<Map<String, String>, Boolean> cases = new LinkedHashMap<>();
        cases.put(Map.of("sslmode", "verify-full", "sslrootcert", ca), true);
        cases.put(Map.of("sslmode", "verify-full", "sslrootcert", other), false);
        cases.put(Map.of("sslmode", "require", "sslrootcert", ca), true);
        cases.put(Map.of("sslmode", "require", "sslrootcert", other), false);
        cases.put(Map.of("sslmode", "require", "sslrootcert", text("missing.pem")), true);
        cases.put(Map.of("sslmode", "verify-ca", "sslrootcert", text("missing.pem")), false);
        cases.put(Map.of("sslmode", "verify-full", "sslrootcert", "system"), false);
        cases.put(listed(ca, "sslcrl", text("none.crl")), true);
        cases.put(listed(ca, "sslcrl", text("server.crl")), false);
        cases.put(listed(ca, "sslcrl", text("missing.crl")), true);
        cases.put(listed(ca, "sslcrl", text("server.key")), true);
        cases.put(listed(ca, "sslcrldir", hashed.toString()), false);
        cases.put(listed(ca, "sslcrldir", harmless.toString()), true);
        cases.put(listed(ca, "sslcrldir", empty.toString()), false);

        try (Node node = new Node(base, "a")) {
            node.parameters.put("ssl", "on");
            node.parameters.put("ssl_cert_file", serverFile(node, "server.pem"));
            node.parameters.put("ssl_key_file", serverFile(node, "server.key"));
            node.reopen();
            node.bootstrap();
            Map<String, String> keys =
                    new HashMap<>(Addresses.local(node.config(), node.config().superuser()));
            for (Map.Entry<Map<String, String>, Boolean> each : cases.entrySet()) {
                Map<String, String> all = new HashMap<>(keys);
                all.putAll(each.getKey());
                // libpq has had sslcrldir since version 14.
                if (node.major() >= 14 || !all.containsKey("sslcrldir")) {
                    String answer = psql(all);
                    assertThat(answer.startsWith("connected"))
                            .as("psql with " + each.getKey() + ": " + answer)
                            .isEqualTo(each.getValue());
                }
                assertThat(connects(all)).as("with " + each.getKey()).isEqualTo(each.getValue());
            }
            keys.putAll(listed(ca, "sslcrl", text("server.crl")));
            assertThatThrownBy(() -> Sql.monitor(keys))
                    .hasMessageContaining("sslcrl " + text("server.crl"))
                    .hasMessageContaining("certificate revocation lists");
        }
    }

    private static Map<String, String> listed(String ca, String key, String place) {
        return Map.of("sslmode", "verify-ca", "sslrootcert", ca, key, place);
    }

    private static boolean connects(Map<String, String> keys) {
        try {
            Sql.monitor(keys).close();
            return true;
        } catch (SQLException e) {
            assertThat(Sql.connectionLost(e)).as(e.toString()).isTrue();
            return false;
        }
    }

    private static String psql(Map<String, String> keys) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Node.binaries().resolve("psql").toString());
        command.addAll(List.of("-d", ConnInfo.write(keys, PostgresFeature.TESTED.last())));
        command.addAll(List.of("-XAtc", "select 'connected'"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void ca(String... arguments) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "ca",
                                "-config",
                                text("ca.conf"),
                                "-cert",
                                text("ca.pem"),
                                "-keyfile",
                                text("ca.key")));
        all.addAll(List.of(arguments));
        authority.openssl(all.toArray(String[]::new));
    }

    private void list(String name) {
        ca("-gencrl", "-out", text(name));
    }

    private Path folderOf(String list) throws IOException {
        Path folder = Files.createDirectories(base.resolve("lists-" + list));
        Files.copy(authority.file(list), folder.resolve(list));
        authority.openssl("rehash", folder.toString());
        return folder;
    }

    private String text(String name) {
        return authority.file(name).toString();
    }

    /** As the server wants it: its own, and for nobody else. */
    private String serverFile(Node node, String name) throws IOException {
        Path file = node.home.resolve(name);
        Files.copy(authority.file(name), file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Files.setOwner(file, Files.getOwner(node.home));
        return file.toString();
    }
}
