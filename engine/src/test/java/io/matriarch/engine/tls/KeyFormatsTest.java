package io.matriarch.engine.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.CtlConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys as OpenSSL writes them work at both ends of a connection. */
@Tag("slow")
class KeyFormatsTest {
    private static final String OPENSSL = "/usr/bin/openssl";
    private static final String PASSWORD = "secret";
    private static final int TIMEOUT_MILLIS = 60_000;

    /** PKCS#1 for an RSA key, and SEC1 for an EC key. */
    private static final List<String> TRADITIONAL =
            List.of(
                    "pkey -traditional",
                    "pkey -traditional -aes128",
                    "pkey -traditional -aes192",
                    "pkey -traditional -aes256",
                    "pkey -traditional -des3");

    private static final List<String> PKCS8 =
            List.of(
                    "pkcs8 -topk8 -nocrypt",
                    "pkcs8 -topk8 -nocrypt -outform DER",
                    "pkcs8 -topk8",
                    "pkcs8 -topk8 -outform DER",
                    "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1",
                    "pkcs8 -topk8 -v2 aes192 -v2prf hmacWithSHA512",
                    "pkcs8 -topk8 -v2 des3",
                    "pkcs8 -topk8 -v1 PBE-SHA1-3DES");

    @TempDir private static Path directory;

    @BeforeAll
    static void createCertificates() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of(OPENSSL)), "openssl is not installed");
        create("rsa", "rsa:2048");
        create("pss", "rsa-pss -pkeyopt rsa_keygen_bits:2048");
        create("ec", "ec -pkeyopt ec_paramgen_curve:P-256");
        create("ed25519", "ed25519");
    }

    static Stream<Arguments> formats() {
        return Stream.of(
                        TRADITIONAL.stream().map(format -> Arguments.of("rsa", format)),
                        TRADITIONAL.stream().map(format -> Arguments.of("ec", format)),
                        PKCS8.stream().map(format -> Arguments.of("rsa", format)),
                        PKCS8.stream().map(format -> Arguments.of("ec", format)),
                        Stream.of("pss", "ed25519").map(key -> Arguments.of(key, "pkcs8 -topk8")))
                .flatMap(arguments -> arguments);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void theKeyAuthenticatesBothEnds(String key, String format) throws Exception {
        openssl(
                "%s -in %s.key -out converted.key -passout pass:%s"
                        .formatted(format, key, PASSWORD));
        SSLContext tls = context(key + ".crt", key + ".crt", "converted.key");

        assertThat(clientName(tls, tls)).isEqualTo("CN=" + key);
    }

    @Test
    void aServerOfAnotherCaIsRefused() {
        SSLContext server = context("ec.crt", "rsa.crt", "rsa.key");
        SSLContext client = context("ec.crt", "ec.crt", "ec.key");

        assertThatThrownBy(() -> clientName(server, client)).isInstanceOf(SSLException.class);
    }

    @Test
    void aBrokenChainIsRefused() throws IOException {
        String chain =
                Files.readString(directory.resolve("ec.crt"))
                        + Files.readString(directory.resolve("rsa.crt"));
        Files.writeString(directory.resolve("chain.crt"), chain);

        assertThatThrownBy(() -> context("ec.crt", "chain.crt", "ec.key"))
                .hasMessageContaining("cannot be used with the certificate in");
    }

    private static SSLContext context(String ca, String certificate, String key) {
        Optional<String> none = Optional.empty();
        return TlsContexts.client(
                new CtlConfig(
                        false,
                        file(ca),
                        file(certificate),
                        file(key),
                        Optional.of(PASSWORD),
                        none,
                        none),
                false);
    }

    private static Optional<String> file(String name) {
        return Optional.of(directory.resolve(name).toString());
    }

    /** Connects the two, and returns the subject of the client's certificate. */
    private static String clientName(SSLContext server, SSLContext client) throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (SSLServerSocket listener =
                        (SSLServerSocket)
                                server.getServerSocketFactory().createServerSocket(0, 1, host);
                Socket socket =
                        client.getSocketFactory().createSocket(host, listener.getLocalPort())) {
            listener.setNeedClientAuth(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            FutureTask<String> name =
                    new FutureTask<>(
                            () -> {
                                try (SSLSocket accepted = (SSLSocket) listener.accept()) {
                                    return accepted.getSession().getPeerPrincipal().getName();
                                }
                            });
            new Thread(name, "server").start();
            ((SSLSocket) socket).startHandshake();
            return name.get();
        }
    }

    private static void create(String name, String algorithm) throws Exception {
        openssl(
                "req -x509 -nodes -days 2 -newkey %2$s -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt"
                        .formatted(name, algorithm));
    }

    private static void openssl(String arguments) throws Exception {
        Process process =
                new ProcessBuilder((OPENSSL + " " + arguments).split(" "))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
