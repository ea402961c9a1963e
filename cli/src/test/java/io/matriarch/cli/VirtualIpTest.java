package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --virtual-ip}, and {@code virtual_ip} in {@code cluster.yml}. */
class VirtualIpTest {
    @TempDir private Path directory;

    private CtlRun.Result run(String arguments) throws IOException {
        return new CtlRun().run("", ("generate " + arguments + " " + file("")).split(" "));
    }

    private CtlRun.Result create(String address) throws IOException {
        return run(
                "cluster demo a=10.0.0.1 b=fd00::2 c=h3 --bin-dir /bin --virtual-ip %s -o"
                        .formatted(address));
    }

    private Path file(String name) {
        return directory.resolve("demo").resolve(name);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.9, 10.0.0.9",
        "10.0.0.9/24, 10.0.0.9",
        "FD00::9/64, fd00::9",
        "2001:0:0:0:0:0:0:10, 2001:0:0:0:0:0:0:10"
    })
    void reachesTheMembersFiles(String written, String host) throws Exception {
        assertThat(create(written).err()).isEmpty();
        assertThat(run("files").err()).isEmpty();
        assertThat(Files.readString(file("a/matriarch.yml")))
                .containsPattern("listen: .\\*:5432")
                .containsPattern("virtual_ip: .?" + host);
        assertThat(Pem.certificates(file("a/member.pem")).get(0).getSubjectAlternativeNames())
                .contains(List.of(7, InetAddress.getByName(host).getHostAddress()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db.example.com",
                "10.0.0",
                "10.0.0.256",
                "10.0.0.011",
                "10.0.0.9/33",
                "10.0.0.9/",
                "10.0.0.9/2/4",
                "10.0.0.9:5432",
                "0.0.0.0",
                "127.0.0.1",
                "224.0.0.18",
                "169.254.0.1",
                "::",
                "fe80::1",
                "fd00::9/129",
                "fd00:::9",
                "[fd00::9]",
                "fd00::9%eth0",
                "::ffff:a00:9"
            })
    void refusesWhatIsNoUsableAddress(String text) throws IOException {
        assertThat(create(text).err()).contains("--virtual-ip must be an IP address");
        assertThat(file("")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            virtual_ip: .*      | virtual_ip: [10.0.0.9]  | "virtual_ip" must be an IP address
            virtual_ip: .*      | virtual_ip: 10.0.0.1    | is the address of a
            virtual_ip: .*      | virtual_ip: fd00:0::2   | is the address of b
            virtual_ip:         | virtual-ip:             | Did you mean 'virtual_ip'?
            host: h3            | '$0~  postgres_port: 5433' | the same postgres_port
            host: h3            | 'host: h3~  settings: {postgresql: {listen: "h3:5432"}}'   | PostgreSQL on c must listen on all
            host: h3            | 'host: h3~  settings: {postgresql: {listen: "[::]:5432"}}' | PostgreSQL on c must listen on all
            host: h3            | 'host: h3~  settings: {postgresql: {virtual_ip: h3}}'      | without a prefix length
            """)
    void namesAMistakeInTheFile(String from, String to, String message) throws IOException {
        create("10.0.0.9");
        String text = Files.readString(file("cluster.yml"));
        Files.writeString(file("cluster.yml"), text.replaceFirst(from, to.replace('~', '\n')));
        CtlRun.Result result = run("files");
        assertThat(result.err()).contains(message);
        assertThat(result.code()).isOne();
    }
}
