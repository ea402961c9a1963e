package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.Problem;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes in a member's file that would otherwise go unnoticed. */
class MemberFileMistakesTest {
    private static final String FILE =
            """
            scope: demo
            name: node1
            etcd3: {host: '127.0.0.1:2379'}
            restapi: {listen: '127.0.0.1:8008', %s}
            postgresql:
              listen: 127.0.0.1:5432
              data_dir: /data
              authentication: {superuser: {username: a}, replication: {username: b}}
            %s
            """;

    private static Map<String, String> file(String restapi, String more) {
        return Map.of("PATRONI_CONFIGURATION", FILE.formatted(restapi, more));
    }

    private static ConfigCheck check(String restapi, String more) {
        return ConfigLoader.check(Optional.empty(), file(restapi, more), PlugIns.NONE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    verify_client: required, certfile: a.pem | needs restapi.cafile
                    verify_client: optional, certfile: a.pem | needs restapi.cafile
                    """)
    void clientVerificationThatProtectsNothingIsRefused(String restapi, String reason) {
        assertThatThrownBy(() -> ConfigLoader.load(Optional.empty(), file(restapi, ""), false))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("restapi.verify_client", reason);
        assertThat(check(restapi, "").problems())
                .singleElement()
                .matches(problem -> problem.grade() == Problem.Grade.ERROR);
    }

    @Test
    void clientVerificationWithoutTlsIsAWarning() {
        assertThat(
                        ConfigLoader.load(
                                        Optional.empty(),
                                        file("verify_client: required", ""),
                                        false)
                                .warnings())
                .anyMatch(warning -> warning.contains("restapi.certfile is not set"));
    }

    @Test
    void completeOrDisabledClientVerificationIsAccepted() {
        assertThat(check("verify_client: none", "").problems()).isEmpty();
        assertThat(check("verify_client: required, certfile: a, cafile: b", "").problems())
                .isEmpty();
    }

    @Test
    void wronglyIndentedSlotsAreNamedBesideAnUnknownKey() {
        ConfigCheck check = check("", "bootstrap: {dcs: {foo: 1, slots: {a: , type: physical}}}");
        assertThat(check.remarks())
                .singleElement()
                .asString()
                .startsWith("bootstrap.dcs: slots.type is an attribute");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "nofailover: true|nofailover: unknown key; it belongs under tags",
                "  tags: {nofailover: true}|postgresql.tags: unknown key; it belongs one level",
                "tags: {name: x, watchdog: {mode: required}}|tags.watchdog: unknown key; it belongs",
                "  parameters: {use_slots: true}|postgresql.parameters.use_slots: unknown key; it"
            })
    void aKeyAtTheWrongLevelIsNamed(String line, String problem) {
        assertThat(check("", line).problems()).singleElement().asString().startsWith(problem);
    }
}
