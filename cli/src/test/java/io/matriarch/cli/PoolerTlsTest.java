package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A generated pooler has TLS, unless the operator declines it. */
class PoolerTlsTest {
    @TempDir private Path directory;

    @Test
    void onAMemberItUsesTheCertificateOfPostgresql() throws IOException {
        String member = "-c " + cluster().resolve("a/matriarch.yml");
        assertThat(run(member + " generate pgbouncer").out())
                .contains(
                        "\nclient_tls_sslmode = require\n",
                        "\nclient_tls_cert_file = /etc/matriarch/member.pem\n",
                        "\nclient_tls_key_file = /etc/matriarch/member.pem\n");
        assertThat(run(member + " generate pgpool -o " + output()).code()).isZero();
        assertThat(output())
                .content()
                .contains(
                        "\nssl = on\n",
                        "\nenable_pool_hba = on\n",
                        "\nssl_cert = '/etc/matriarch/member.pem'\n",
                        "\nssl_key = '/etc/matriarch/member.pem'\n");
    }

    @Test
    void itVerifiesPostgresqlWithTheConfiguredCa() throws IOException {
        Path cluster = cluster();
        String member = "-c " + cluster.resolve("a/matriarch.yml") + " generate ";
        assertThat(run(member + "pgbouncer").out())
                .contains("sslmode = verify-ca\nserver_tls_ca_file = /etc/matriarch/ca.crt\n");
        run(member + "pgpool -o " + output());
        assertThat(output()).content().contains("\nssl_ca_cert = '/etc/matriarch/ca.crt'\n");

        String admin = "-c " + cluster.resolve("matriarchctl.yml") + " generate pgbouncer --no-tls";
        assertThat(run(admin).out()).contains("ca_file = " + cluster.resolve("ca.crt") + "\n");
        assertThat(run(admin + " --ca-file /other.crt").out()).contains("ca_file = /other.crt\n");
        assertThat(run("generate pgbouncer --no-tls").out())
                .contains("server_tls_sslmode = prefer");
        assertThat(run("generate pgpool --no-tls --ca-file /other.crt").code()).isEqualTo(2);
    }

    @Test
    void pgpoolWithoutTlsNeedsNoUsableCaPath() throws IOException {
        Path config = Files.move(cluster(), directory.resolve("it's")).resolve("matriarchctl.yml");
        assertThat(run("-c " + config + " generate pgpool --no-tls").code()).isZero();
    }

    @Test
    void pgpoolAcceptsTcpOnlyWithTls() throws IOException {
        String command = "generate pgpool --tls-cert /a.pem";
        CtlRun.Result alone = run(command);
        assertThat(alone.out()).isEmpty();
        assertThat(alone.err()).contains("--output");

        Path rules = Files.writeString(directory.resolve("pool_hba.conf"), "local all all trust");
        assertThat(run(command + " -o " + output()).err()).contains("--force");
        assertThat(output()).doesNotExist();

        assertThat(run(command + " --force -o " + output()).code()).isZero();
        assertThat(Files.readAllLines(rules))
                .anyMatch(line -> line.startsWith("hostssl "))
                .allMatch(line -> line.matches("#.*|(local|hostssl) .* scram-sha-256"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pgbouncer", "pgpool"})
    void onAnotherHostItNeedsTheOption(String program) throws IOException {
        String command = "-c " + cluster().resolve("matriarchctl.yml") + " generate " + program;
        CtlRun.Result without = run(command);
        assertThat(without.code()).isOne();
        assertThat(without.out()).isEmpty();
        assertThat(without.err()).contains("--tls-cert", "--no-tls");

        CtlRun.Result declined = run(command + " --no-tls");
        assertThat(declined.out()).contains("listen_addr").doesNotContain("client_tls", "ssl = on");
        assertThat(declined.err()).isEmpty();

        CtlRun.Result with =
                run(command + " --tls-cert /tls/a.crt --tls-key /tls/a.key -o " + output());
        assertThat(with.code()).isZero();
        assertThat(output()).content().containsPattern("cert.*/tls/a.crt.*\n.*key.*/tls/a.key");
    }

    private Path output() {
        return directory.resolve("pooler.conf");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql: {parameters: {ssl: on}}",
                "postgresql: {parameters: {ssl: on, ssl_cert_file: a.crt, ssl_key_file: a.key}}",
                "postgresql: {parameters: {ssl: on, ssl_cert_file: /a, ssl_key_file: /a, ssl_passphrase_command: x}}",
                "bootstrap: {dcs: {postgresql: {parameters: {ssl: 'on'}}}}",
                "postgresql: {parameters: {ssl: off, ssl_cert_file: /a, ssl_key_file: /a}}",
                "ctl: {members: ['http://h1:8008']}"
            })
    void isRefusedWithoutACertificateThatItCanUse(String config) throws IOException {
        CtlRun.Result result = withConfig("scope: demo\n" + config);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("--tls-cert");
    }

    @Test
    void theCertificateOfAnotherClusterIsNotUsed() throws IOException {
        CtlRun.Result result =
                withConfig(
                        "{scope: other, postgresql: {parameters: {ssl: on, ssl_cert_file: /a, ssl_key_file: /a}}}");
        assertThat(result.err()).contains("--tls-cert");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pgbouncer --tls-key /a.key",
                "pgbouncer --tls-cert a.crt",
                "pgpool --tls-cert /it's.crt",
                "pgbouncer --part callback --tls-cert /a.crt",
                "pgbouncer --no-tls --tls-cert /a.crt",
                "haproxy --tls-cert /a.crt"
            })
    void refusesAnOptionThatWouldNotWork(String arguments) throws IOException {
        CtlRun.Result result = run("generate " + arguments);
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("--tls-").doesNotContain("No such option");
    }

    private CtlRun.Result withConfig(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("config.yml"), text);
        return run("-c " + file + " generate pgbouncer demo");
    }

    private Path cluster() throws IOException {
        Path path = directory.resolve("demo");
        assertThat(run("generate cluster demo a=h1 --bin-dir /bin -o " + path).code()).isZero();
        return path;
    }

    private static CtlRun.Result run(String arguments) throws IOException {
        try (CtlRun ctl = new CtlRun()) {
            return ctl.run("", arguments.split(" "));
        }
    }
}
