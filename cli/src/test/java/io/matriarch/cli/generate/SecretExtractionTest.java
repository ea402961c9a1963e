package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.terminal.YamlText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The secrets of a {@code cluster.yml} move out, and nothing else changes. */
class SecretExtractionTest {
    private static final Passwords NONE = new Passwords(Map.of());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: {authentication: {password: s3cret}} # comment é😀\nb: {password: 's3cret '' $1 \\'}\n",
                "x: '😀' # comment\r\nsuperuser:\r\n  password: s3cret\r\nnext: 1\r\n",
                "one: {password: &same s3cret} # comment\ntwo: {password: *same}\n",
                "user:\n  password: >-\n    s3cret\n    more\nnext: 1 # comment\n",
                "members:\n- {r: {password: s3cret1}}\n- {r: {password: s3cret2}} # comment\n",
                "pg_hba: ['host all all all ldap ldapbindpasswd=\"s3cret x\" ldapport=1'] # comment\n",
                "backup: {s3: {secret_key: s3cret, bucket: b}, options: {repo2-cipher-pass: s3cret}} # comment\n",
                "archive_command: PGPASSWORD=s3cret TOKEN=$TOKEN push %p # comment\n",
                "settings: {zookeeper: {auth_data: {digest: 'a:s3cret'}}, own: {token_ttl: 30}} # comment\n",
                "settings: {consul: {token: s3cret}, restapi: {auth: 'admin:s3cret'}} # comment\n"
            })
    void theDocumentStaysTheSame(String text) {
        SecretExtraction extraction = new SecretExtraction(text, NONE);

        assertThat(extraction.text()).contains("# comment").doesNotContain("s3cret");
        assertThat(
                        extraction
                                .passwords()
                                .resolve(
                                        YamlText.parseMapping(extraction.text(), ""),
                                        Path.of("cluster.yml")))
                .isEqualTo(YamlText.parseMapping(text, ""));
        assertThat(new SecretExtraction(extraction.text(), extraction.passwords()).paths())
                .isEmpty();
    }

    @Test
    void theDefaultsHaveOnlyTheirPasswords() {
        ClusterNode node = ClusterNode.parse("a=host", false, ClusterNode.Ports.DEFAULT);
        ClusterSpec cluster =
                new ClusterSpec("demo", List.of(node), List.of(), Path.of("/etc"), "raft", Map.of())
                        .withDefaults(true);

        assertThat(new SecretExtraction(ClusterSpecFile.text(cluster), NONE).passwords().values())
                .containsOnlyKeys(
                        "superuser_password",
                        "replication_password",
                        "rewind_password",
                        "restapi_password");
    }
}
