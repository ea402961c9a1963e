package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A top-level key of {@code cluster.yml} that is indented. */
class MisplacedKeyTest {
    private static final String HINT = "belongs at the top level of cluster.yml";

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "virtual_ip: 10.0.0.9",
                "backup: {host: h9}",
                "databases: [app]",
                "ssh: {user: deploy}",
                "client_hosts: [db]",
                "cluster: demo"
            })
    void theHintIsTheSameAtEachDepth(String line) throws IOException {
        create("");
        String original = Files.readString(source());
        for (String text :
                new String[] {
                    original + "  " + line,
                    original + "    " + line,
                    original.replace("host: h2\n", "host: h2\n  " + line + "\n"),
                    original.replace("host: h2\n", "host: h2\n  settings: {" + line + "}\n")
                }) {
            CtlRun.Result result = files(any -> text);
            assertThat(result.code()).isOne();
            assertThat(result.err())
                    .containsOnlyOnce(HINT)
                    .containsPattern("cluster.yml:\\d+")
                    .doesNotContain("belongs under");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster: demo", "config_dir: /etc/matriarch", "dcs: raft"})
    void aRequiredKeyIsFoundUnderSettings(String line) throws IOException {
        create("");
        assertThat(files(text -> text.replace(line + "\n", "") + "  " + line).err())
                .contains("is missing", HINT)
                .containsPattern("cluster.yml:\\d+");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            backup: {host: h9, virtual_ip: 10.0.0.9} | belongs at the top level
            ssh: {user: a, virtual_ip: 10.0.0.9}     | belongs at the top level
            '  dcs: {ttl: 60}'                       | belongs under bootstrap
            '  config_dir: /etc/postgresql'          | belongs under postgresql
            """)
    void theHintFitsThePlace(String line, String hint) throws IOException {
        create("");
        assertThat(files(text -> text + line).err()).contains(hint);
    }

    @Test
    void anAddressUnderPostgresqlGetsAWarning() throws IOException {
        create("");
        CtlRun.Result result =
                files(text -> text.replace("auto_tune:", "virtual_ip: 10.0.0.9\n    auto_tune:"));
        assertThat(result.code()).isZero();
        assertThat(result.err()).containsOnlyOnce(HINT);
    }

    @Test
    void theFileForSettingsGetsTheHint() throws IOException {
        Path file = Files.writeString(directory.resolve("more.yml"), "virtual_ip: 10.0.0.9");
        assertThat(create("--settings " + file + " ").err()).contains(HINT, "more.yml:1");
    }

    private CtlRun.Result create(String options) throws IOException {
        return generate("cluster demo a=h1 b=h2 c=h3 --bin-dir /bin " + options + "-o");
    }

    private CtlRun.Result files(UnaryOperator<String> edit) throws IOException {
        Files.writeString(source(), edit.apply(Files.readString(source())));
        return generate("files");
    }

    private CtlRun.Result generate(String arguments) throws IOException {
        try (CtlRun ctl = new CtlRun()) {
            return ctl.run("", ("generate " + arguments + " " + source().getParent()).split(" "));
        }
    }

    private Path source() {
        return directory.resolve("demo/cluster.yml");
    }
}
