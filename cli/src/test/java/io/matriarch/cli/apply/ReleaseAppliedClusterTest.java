package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.BackupCertificates;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.generate.Revision;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.generate.VirtualIp;
import io.matriarch.engine.tls.CertificateCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code apply} of a release has written for backups, a database and a virtual IP address. */
@ParameterizedClass
@CsvSource({
    "41ff4aca, 0f38a5a7, ebb7d61ef82e7f9531513d9243b33f9356f93a7277a6d324",
    "b2202e93, 0194fe22, 6a51f519043006b25fce9dadc846ab240d47f9e958dadd81"
})
class ReleaseAppliedClusterTest {
    private final Path sample;
    private final String revisionId;
    private final String password;

    @TempDir private Path directory;
    private ClusterDirectory cluster;
    private ClusterSpec spec;
    private ClusterFiles files;

    ReleaseAppliedClusterTest(String release, String revisionId, String password) {
        this.sample = Path.of("../dev/release-samples", release, "applied");
        this.revisionId = revisionId;
        this.password = password;
    }

    @BeforeEach
    void copySample() throws IOException {
        try (Stream<Path> all = Files.walk(sample)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Path target = directory.resolve(sample.relativize(file));
                Files.createDirectories(target.getParent());
                Files.writeString(
                        target,
                        Files.readString(file)
                                .replace("/var/tmp/sample/applied", directory.toString()));
            }
        }
        // The time of the recording, so that the test outlives the certificates.
        Path pem = directory.resolve("backup-tls/repository.pem");
        Instant now =
                CertificateCheck.ofKeyPair(pem, pem, Optional.empty()).getNotBefore().toInstant();
        cluster = new ClusterDirectory(directory, now.plusSeconds(60), Duration.ofDays(1));
        spec = cluster.read(true, Assertions::fail);
        files = cluster.render(spec, Renewal.NONE);
    }

    @Test
    void theSectionsAreRead() {
        BackupSection backup = spec.section(BackupSection.class).orElseThrow();
        assertThat(backup.repository().host()).contains("node14");
        assertThat(backup.keepDays()).isEqualTo(7);
        assertThat(spec.section(VirtualIp.class).orElseThrow().host()).isEqualTo("10.77.0.100");
        assertThat(spec.section(Databases.class).orElseThrow().entries())
                .containsExactly(new Database("shop/eu", "shop admin"));
    }

    @Test
    void noFileCountsAsEditedAndNoKeyOrPasswordChanges() {
        assertThat(files.edits()).isEmpty();
        assertThat(files.changed().keySet()).allMatch(name -> name.matches(".*\\.(yml|sh)"));
        assertThat(files.passwordOf("shop admin")).isEqualTo(password);
    }

    @Test
    void movesToTheNewLayoutWithoutChangingTheCluster() throws Exception {
        new SecretFiles(directory).protect(spec, _ -> {}, Assertions::fail);
        ClusterFiles moved = cluster.render(cluster.read(true, Assertions::fail), Renewal.NONE);
        cluster.update(moved);

        assertThat(moved.contents()).isEqualTo(files.contents());
        assertThat(directory.resolve("shop+admin.pgpass")).content().contains(password);
        assertThat(directory.resolve("ca.key")).doesNotExist();
        assertThat(cluster.source())
                .doesNotContain(cluster.passwords().values().values().toArray(String[]::new));
        assertThat(Checkout.git(directory, "init -q . && git add . && git ls-files").lines())
                .containsExactly(".gitignore", "cluster.yml");
    }

    @Test
    void theDirectoryHasTheRevisionOfTheHosts() throws IOException {
        Revision host = Revision.parse(read("pg1", "matriarch/.revision")).orElseThrow();
        assertThat(host).isEqualTo(new Revision(1, revisionId));
        assertThat(cluster.revision()).contains(host);
    }

    @Test
    void theConnectionStringKeepsItsFileItsAddressAndItsPasswordFile() {
        Database database = spec.section(Databases.class).orElseThrow().entries().get(0);
        ConnectionString string =
                ConnectionString.candidates(spec, database, Path.of("/var/tmp/sample/applied"))
                        .get(0);
        String start = string.libpq().split("&target_session_attrs")[0];
        assertThat(start).contains("@10.77.0.100:5432/", "shop%2Badmin.pgpass");
        assertThat(sample.resolve(string.fileName())).content().startsWith(start);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg1", "repository"})
    void theBackupFilesOfAHostAreRecognized(String name) throws IOException {
        Optional<ClusterNode> member =
                spec.members().stream().filter(it -> it.name().equals(name)).findFirst();
        BackupFiles wanted =
                new BackupFiles(
                        files, spec.section(BackupSection.class).orElseThrow(), member, 2, false);
        String checksums = read(name, "matriarch/backup-throwaway/.sha256").strip();
        BackupHost host =
                new BackupHost(name, name, Optional.of(wanted), Map.of("checksums", checksums));

        assertThat(host.files().wanted().keySet())
                .containsAll(checksums.lines().map(line -> line.split(" {2}")[1]).toList());
        assertThat(host.files().changes()).noneMatch(path -> path.matches(".*\\.(pem|crt)"));
        assertThat(read(name, "matriarch/backup-throwaway/tls.pem"))
                .isEqualTo(BackupCertificates.of(files, member));
    }

    @Test
    void theServiceOfTheVirtualIpAddressIsRecognized() throws IOException {
        String unit = read("pg1", "systemd/system/matriarch-virtual-ip.service");
        assertThat(new VirtualIpHost(Map.of("unit", unit)).installedAddress())
                .contains("10.77.0.100");
    }

    private String read(String host, String file) throws IOException {
        return Files.readString(sample.resolveSibling("hosts").resolve(host).resolve(file));
    }
}
