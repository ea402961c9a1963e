package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupSectionTest {
    private static final ClusterSpec CLUSTER =
            new ClusterSpec(
                            "demo",
                            List.of(ClusterNode.parse("a=h1", false, ClusterNode.Ports.DEFAULT)),
                            List.of(),
                            Path.of("/etc/matriarch"),
                            "raft",
                            Map.of("postgresql", Map.of("data_dir", "/data")))
                    .withDefaults(true);

    @TempDir private Path scratch;

    private ClusterDirectory directory(Path path) {
        return new ClusterDirectory(path, Instant.now(), Duration.ofDays(100));
    }

    private BackupSection read(String section) throws IOException {
        Files.writeString(
                scratch.resolve("cluster.yml"),
                ClusterSpecFile.text(CLUSTER) + "backup: " + section + "\n");
        return directory(scratch)
                .read(true, Assertions::fail)
                .section(BackupSection.class)
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {host: H9}                                                                      | h9:/var/lib/pgbackrest
                    {host: h9, path: /srv/backup/}                                                  | h9:/srv/backup
                    {path: /mnt/nfs}                                                                | /mnt/nfs
                    {s3: {endpoint: "https://s3.test:9000/", bucket: b, access_key: a, secret_key: s}} | https://s3.test:9000/b/pgbackrest
                    {s3: {endpoint: s3.test, bucket: b}, options: {repo1-s3-key-type: web-id}}      | https://s3.test/b/pgbackrest
                    """)
    void readsEachKindOfRepository(String section, String location) throws IOException {
        BackupSection backup = read(section);
        assertThat(backup.repository().location()).isEqualTo(location);
        assertThat(List.of(backup.keepDays(), backup.hour(), backup.testDays()))
                .containsExactly(14, 2, 7);
    }

    @Test
    void anHourMayHaveALeadingZero() throws IOException {
        assertThat(read("{host: h9, hour: 08}").hour()).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    h9                                             | "backup" must be a mapping
                    {keep_days: 7}                                 | name the repository with host, path or s3
                    {hots: h9}                                     | backup.hots: unknown key
                    {host: h9, keep_day: 7}                        | backup.keep_day: unknown key
                    {host: h1}                                     | is the member a
                    {host: "h9:22"}                                | Invalid host
                    {host: h9, s3: {}}                             | cannot be combined
                    {path: backups}                                | must be an absolute path
                    {path: /}                                      | must be an absolute path
                    {path: /a/../b}                                | must be an absolute path
                    {path: /a, keep_days: 0}                       | must be a whole number from 1 to
                    {path: /a, keep_days: 2 weeks}                 | must be a whole number
                    {path: /a, hour: 24}                           | must be a whole number from 0 to 23
                    {path: /a, encryption_key: k, unencrypted: true} | cannot be combined
                    {path: /a, encryption_key: null}               | "encryption_key" of backup is missing
                    {path: /a, encryption_key: "hidden\\nb=c"}     | must be one line
                    {path: /a, options: {repo1-path: /b}}          | is set by apply
                    {path: /a, options: {exclude: [a]}}            | must be text
                    {s3: {endpoint: "http://s3.test"}}             | always uses HTTPS
                    {s3: {endpoint: s, bucket: b, access_key: a}}  | "secret_key" of backup.s3 is missing
                    """)
    void explainsAMistake(String section, String message) {
        assertThatThrownBy(() -> read(section))
                .isInstanceOf(CtlError.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({
        "h9, h9:/var/lib/pgbackrest",
        "h9:/srv, h9:/srv",
        "[fd00::9]:/srv, fd00::9:/srv",
        "/mnt/nfs, /mnt/nfs"
    })
    void writesTheOptionOfGenerateCluster(String option, String location) throws IOException {
        Files.writeString(
                scratch.resolve("cluster.yml"),
                ClusterSpecFile.text(CLUSTER.with(List.of(BackupSection.of(option)))));
        ClusterSpec cluster = directory(scratch).read(true, Assertions::fail);
        assertThat(cluster.section(BackupSection.class).orElseThrow().repository().location())
                .isEqualTo(location);
    }

    @Test
    void hasItsOwnCaWhichIsReplacedWithTheClusters() throws Exception {
        ClusterSpec cluster = CLUSTER.with(List.of(BackupSection.of("h9")));
        ClusterDirectory directory = directory(scratch.resolve("demo"));
        directory.create(cluster);
        assertThatThrownBy(
                        () ->
                                Pem.certificates(
                                                scratch.resolve(
                                                        "demo/secrets/backup-tls/repository.pem"))
                                        .get(0)
                                        .verify(
                                                Pem.certificates(scratch.resolve("demo/ca.crt"))
                                                        .get(0)
                                                        .getPublicKey()))
                .isInstanceOf(GeneralSecurityException.class);
        assertThat(directory.render(cluster, Renewal.SWITCH_CA).changed()).isEmpty();
        assertThat(directory.render(cluster, Renewal.CERTIFICATES).changed())
                .containsKey("secrets/backup-tls/member-a.pem")
                .doesNotContainKey("secrets/backup-tls/ca.pem");

        directory.update(directory.render(cluster, Renewal.ADD_CA));
        ClusterFiles switched = directory.render(cluster, Renewal.SWITCH_CA);
        assertThat(switched.changed())
                .containsKeys(
                        "secrets/backup-tls/ca.pem",
                        "secrets/backup-tls/repository.pem",
                        "secrets/backup-tls/member-a.pem");
        assertThat(BackupCertificates.ca(switched))
                .contains("END CERTIFICATE")
                .doesNotContain("KEY");
    }
}
