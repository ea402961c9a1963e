package io.matriarch.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ArgumentsTest {
    @ParameterizedTest
    @ValueSource(strings = {"a.yml", "/etc/my cluster/a.yaml", "run.yml"})
    void aPlainStartHasTheArgumentsThatPicocliFinds(String file) {
        Arguments parsed = CommandLine.populateCommand(new Arguments(), file);
        assertThat(Arguments.ofPlainStart(file)).get().usingRecursiveComparison().isEqualTo(parsed);
        assertThat(Arguments.ofPlainStart("run", file).orElseThrow().file).isEqualTo(parsed.file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run",
                "witness a.yml",
                "--validate-config a.yml",
                "a.yml --strict",
                "--dsn=a.yml",
                "@a.yml",
                "run a.yml b.yml"
            })
    void otherCommandLinesAreLeftToPicocli(String line) {
        assertThat(Arguments.ofPlainStart(line.split(" "))).isEmpty();
    }

    @Test
    void soIsAnEmptyOne() {
        assertThat(Arguments.ofPlainStart()).isEmpty();
    }
}
