package io.matriarch.engine.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFormatTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            textBlock =
                    """
                    %(asctime)s %(levelname)s: x|7 7: x
                    [%(lineno)04d] 100%%|[0007] 100%
                    %(levelname)-3s.%(created).1f|7  .7.0
                    """)
    void aTextIsMadeOfItsParts(String format, String line) {
        assertThat(
                        LogFormat.parse(format).parts().stream()
                                .map(
                                        part ->
                                                part.before()
                                                        + (part.attribute().isEmpty()
                                                                ? ""
                                                                : part.shown(7)))
                                .collect(Collectors.joining()))
                .isEqualTo(line);
    }

    @Test
    void fieldsMayHaveOtherNames() {
        assertThat(LogFormat.parse(List.of("message", Map.of("asctime", "@timestamp"))).parts())
                .extracting(LogFormat.Part::name)
                .containsExactly("message", "@timestamp");
    }

    @ParameterizedTest
    @CsvSource({
        "%(levelnam)s, 'unknown field levelnam, did you mean levelname?'",
        "%(levelname)d, %(levelname)d is not a valid format for field levelname",
        "50 % of it, % must begin a field such as %(name)s; write %% for a percent sign"
    })
    void whatCannotBeWrittenIsTold(String format, String reason) {
        assertThatThrownBy(() -> LogFormat.parse(format))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(reason);
    }
}
