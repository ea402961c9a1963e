package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.tls.CertificateCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The directory that {@code generate cluster} of a release has written. */
@ParameterizedClass
@ValueSource(strings = {"602306fa", "2509132e", "41ff4aca", "b2202e93"})
class ReleaseClusterDirectoryTest {
    private static final String RECORDED_PATH = "/var/tmp/sample/generated";

    private final Path sample;
    @TempDir private Path directory;
    private X509Certificate ca;
    private ClusterDirectory cluster;
    private ClusterSpec spec;

    ReleaseClusterDirectoryTest(String release) {
        this.sample = Path.of("../dev/release-samples", release, "generated");
    }

    @BeforeEach
    void copySample() throws IOException {
        try (Stream<Path> files = Files.walk(sample)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = directory.resolve(sample.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(
                        target,
                        Files.readString(file).replace(RECORDED_PATH, directory.toString()));
            }
        }
        ca = CertificateCheck.ofCaBundle(directory.resolve("ca.crt"));
        // The time of the recording, so that the test outlives the CA.
        cluster =
                new ClusterDirectory(directory, ca.getNotBefore().toInstant(), Duration.ofDays(1));
        spec = cluster.read(true, Assertions::fail);
    }

    private ConfigCheck config(String member) {
        Path file = directory.resolve(member).resolve("matriarch.yml");
        return ConfigLoader.check(Optional.of(file), Map.of(), PlugIns.NONE);
    }

    private X509Certificate certificate(String member) {
        Path pem = directory.resolve(member).resolve("member.pem");
        return CertificateCheck.ofKeyPair(pem, pem, Optional.empty());
    }

    @Test
    void theClusterAndItsMembersAreRead() {
        assertThat(spec.name()).isEqualTo("throwaway");
        assertThat(spec.clientHosts()).containsExactly("db.invalid");
        assertThat(spec.members()).extracting(ClusterNode::name).containsExactly("pg1", "pg2");
        assertThat(spec.nodes())
                .extracting(node -> node.raftAddress() + " " + node.site().orElseThrow())
                .containsExactly(
                        "127.0.0.11:2222 east", "127.0.0.12:2222 west", "127.0.0.13:2222 north");
        assertThat(config("pg1").problems()).isEmpty();
        assertThat(config("pg1").text("bootstrap.dcs.short_ttl")).contains("10");
    }

    @Test
    void aNewMemberGetsThePasswordsAndTheCaAndIsKnownToTheOthers() throws Exception {
        ClusterNode.Ports ports = spec.nodes().get(0).ports();
        List<String> kept =
                cluster.add(spec, ClusterNode.parse("pg3=127.0.0.14@west", false, ports));

        assertThat(kept).isEmpty();
        for (String file : List.of("pg1/matriarch.yml", "w/matriarch.yml", "matriarchctl.yml")) {
            assertThat(directory.resolve(file)).content().contains("127.0.0.14:");
        }
        String password = config("pg3").text("restapi.authentication.password").orElseThrow();
        assertThat(sample.resolve("pg1/matriarch.yml")).content().contains(password);
        certificate("pg3").verify(ca.getPublicKey());
    }

    @Test
    void theCertificatesAreRenewedWithTheSameCaAndNames() throws Exception {
        X509Certificate before = certificate("pg1");
        cluster.renew(spec);

        X509Certificate after = certificate("pg1");
        after.verify(ca.getPublicKey());
        assertThat(after.getPublicKey()).isNotEqualTo(before.getPublicKey());
        assertThat(after.getSubjectAlternativeNames())
                .containsAll(before.getSubjectAlternativeNames());
    }

    @Test
    void writingTheFilesAgainChangesNoSettingAndNoKey() {
        ClusterFiles files = cluster.render(spec, Renewal.NONE);
        assertThat(files.contents().keySet().stream().filter(files::differs))
                .allMatch(name -> name.endsWith("install.sh"));
    }

    @Test
    void aSectionThatWasAddedToAMembersFileIsNotDropped() throws IOException {
        Files.writeString(
                directory.resolve("pg1/matriarch.yml"),
                "restore: {tool: barman}\n",
                StandardOpenOption.APPEND);
        assertThat(cluster.render(spec, Renewal.NONE).edits())
                .singleElement()
                .asString()
                .contains("restore.tool: barman");
    }
}
