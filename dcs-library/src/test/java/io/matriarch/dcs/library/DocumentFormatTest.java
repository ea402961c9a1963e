package io.matriarch.dcs.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentFormatTest {
    /** Members with different builds of a plug-in share this format. Never change this text. */
    private static final String FORMAT_1 =
            """
            matriarch\t1\t7\t5\tw5\tw7,w6,w5
            session\ts1\tw7\tPT10.5S
            entry\tconfig\tw6\t\t{"a": "\\005c\\0009\\000a\\0000\\00e4\\d83d\\de00"}
            entry\tinitialize\tw1\t\t
            entry\tleader\tw5\ts1\tnode 1
            end""";

    @Test
    void readsAndWritesFormat1() {
        Document document = DocumentFormat.decode("/service/batman", FORMAT_1);
        assertThat(document.revision).isEqualTo(7);
        assertThat(document.epoch).isEqualTo(5);
        assertThat(document.writeIdOf(6)).contains("w6");
        assertThat(document.sessions.get("s1").ttl()).isEqualTo(Duration.ofMillis(10_500));
        assertThat(document.items.get("config").text()).isEqualTo("{\"a\": \"\\\t\n\0ä😀\"}");
        assertThat(document.items.get("initialize").text()).isEmpty();
        assertThat(document.get("leader"))
                .contains(new Document.Item("node 1", "w5", Optional.of("s1")));
        assertThat(DocumentFormat.encode(document)).isEqualTo(FORMAT_1);
    }

    @Test
    void rejectsEveryTruncatedValue() {
        for (int length = 0; length < FORMAT_1.length(); length++) {
            String truncated = FORMAT_1.substring(0, length);
            assertThatThrownBy(() -> DocumentFormat.decode("/service/batman", truncated))
                    .isInstanceOf(DcsException.Misconfigured.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'h\t1', 'h\t2', not written by this version",
        "'\t7\t', '\tx\t', line 1 is damaged",
        "PT10.5S, 10, line 2 is damaged",
        "de00, d, line 3 is damaged",
        "'s1\tnode', 's2\tnode', line 5 is damaged"
    })
    void namesTheKeyAndTheDamage(String original, String damaged, String reason) {
        String value = FORMAT_1.replace(original, damaged);
        assertThatThrownBy(() -> DocumentFormat.decode("/service/batman", value))
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContainingAll("/service/batman", reason);
    }
}
