package io.matriarch.daemon.generate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The generated sample and the complete samples in the manual are safe to copy. */
class SafeSamplesTest {
    private static final String GENERATED = "--generate-sample-config";
    private static final Pattern PASSWORD = Pattern.compile("\\bpassword: ");

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {GENERATED, "first-cluster.md"})
    void hasSafeSettings(String source) throws IOException {
        ConfigCheck check = check(completed(source));
        assertThat(check.problems()).isEmpty();
        assertThat(check.remarks()).isEmpty();
        LocalConfig config = check.config().orElseThrow();
        PostgresConfig postgres =
                PostgresSettings.effective(config, config.bootstrap().orElseThrow().dcs());
        assertSoftly(
                softly -> {
                    softly.assertThat(config.restapi().flatMap(RestApiConfig::password))
                            .as("REST API password")
                            .isPresent();
                    softly.assertThat(config.bootstrap().orElseThrow().dcs())
                            .containsEntry("synchronous_mode", true);
                    softly.assertThat(config.ctl().members()).as("ctl.members").isNotEmpty();
                    softly.assertThat(postgres.usePgRewind()).as("use_pg_rewind").isTrue();
                    softly.assertThat(postgres.basebackupOptions()).contains("--checkpoint=fast");
                    softly.assertThat(config.bootstrap().orElseThrow().initdb())
                            .contains(
                                    "--data-checksums",
                                    "--auth-local=peer",
                                    "--auth-host=scram-sha-256");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {GENERATED, "first-cluster.md"})
    void givesMatriarchctlTheCredentialsOfTheApi(String source) throws IOException {
        Optional<Path> file = write(completed(source));
        RestApiConfig api =
                ConfigLoader.load(file, Map.of(), true).config().restapi().orElseThrow();
        LocalConfig client = ConfigLoader.loadForCtl(file, Map.of(), Optional.empty()).config();
        assertThat(client.ctl().username()).isPresent().isEqualTo(api.username());
        assertThat(client.ctl().password()).isPresent().isEqualTo(api.password());
    }

    @ParameterizedTest
    @ValueSource(strings = {GENERATED, "first-cluster.md"})
    void reportsEveryPasswordThatWasNotReplaced(String source) throws IOException {
        String text = sample(source);
        int passwords = (int) PASSWORD.matcher(text).results().count();
        List<Problem> problems = check(text).problems();
        assertThat(problems)
                .isNotEmpty()
                .hasSize(passwords)
                .allMatch(problem -> problem.grade() == Problem.Grade.ERROR)
                .allMatch(problem -> problem.text().contains("password is still the placeholder"));
        // The daemon starts with such a file, as Patroni does, but logs each password.
        assertThat(ConfigLoader.load(write(text), Map.of(), false).warnings())
                .containsAll(problems.stream().map(Problem::toString).toList());
    }

    private String completed(String source) throws IOException {
        return sample(source).replace(Draft.OPEN, "replaced");
    }

    /** The generator's output, or the first YAML block of a page. */
    private String sample(String source) throws IOException {
        if (source.equals(GENERATED)) {
            Path file = directory.resolve("generated.yml");
            new Generation(Optional.of(file), Map.of(), Map.of()).sample(System.out);
            return Files.readString(file);
        }
        return Files.readString(Path.of("..", "docs", source))
                .split("```yaml\n")[1]
                .split("```")[0];
    }

    private ConfigCheck check(String text) throws IOException {
        return ConfigLoader.check(write(text), Map.of(), PlugIns.NONE);
    }

    private Optional<Path> write(String text) throws IOException {
        return Optional.of(Files.writeString(directory.resolve("member.yml"), text));
    }
}
