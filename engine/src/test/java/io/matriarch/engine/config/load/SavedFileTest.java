package io.matriarch.engine.config.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.value.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file of some length as editors, Windows and copying by hand leave it. */
class SavedFileTest {
    @TempDir private Path directory;

    private String text;

    @BeforeEach
    void read() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("lecture.yml")) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private ConfigLoader.Loaded load(String saved, Charset charset) throws IOException {
        Path file = directory.resolve("a.yml");
        Files.write(file, saved.getBytes(charset));
        return ConfigLoader.load(Optional.of(file), Map.of(), false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r", "  \n", "\n\n", " # a comment\n"})
    void endsOfLinesChangeNothing(String end) throws IOException {
        LocalConfig wanted = load(text, StandardCharsets.UTF_8).config();
        for (Charset charset : new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16}) {
            assertThat(load("\uFEFF" + text.replace("\n", end), charset).config())
                    .isEqualTo(wanted);
        }
    }

    @Test
    void aCodePageIsNotGuessed() {
        String name = text.replaceFirst("(?m)^name: .*$", "name: Jürgen");
        assertThatThrownBy(() -> load(name, StandardCharsets.ISO_8859_1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aSpaceThatIsNoneIsNamedWithItsLine() {
        String copied = text.replaceFirst("(?m)^name: ", "name:\u00a0");
        long line = text.substring(0, text.indexOf("name: ")).lines().count() + 1;
        assertThatThrownBy(() -> load(copied, StandardCharsets.UTF_8))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("line " + line + " contains a no-break space");
    }
}
