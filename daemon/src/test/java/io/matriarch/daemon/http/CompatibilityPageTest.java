package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page that compares with the peer has a row for each route and for each key in the store. */
class CompatibilityPageTest {
    private static final Path PAGE = Path.of("..", "docs", "compatibility.md");

    /** Of the table in one section: the same word may stand in another one. */
    private static Set<String> subjects(String section) throws IOException {
        return Arrays.stream(Files.readString(PAGE).split("(?m)^## "))
                .filter(text -> text.startsWith(section + "\n"))
                .flatMap(String::lines)
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> Arrays.stream(line.split("\\|")[1].split(",")))
                .map(name -> name.replace("`", "").strip())
                .collect(Collectors.toSet());
    }

    @Test
    void eachRouteHasARow() throws IOException {
        try (Api api = new Api()) {
            List<String> routes =
                    api.server.routes().names().stream()
                            // These two stand in the row of GET.
                            .map(name -> name.replaceFirst("^(HEAD|OPTIONS) ", "GET "))
                            .map(name -> name.replace(" ", " /"))
                            .toList();
            assertThat(routes).hasSizeGreaterThan(20);
            assertThat(subjects("REST API")).containsAll(routes);
        }
    }

    @Test
    void eachKeyHasARow() throws IOException {
        Stream<String> keys =
                Arrays.stream(EntryKind.values())
                        .map(kind -> kind == EntryKind.MEMBER ? kind.key() + "NAME" : kind.key());
        assertThat(subjects("Keys in the DCS")).containsAll(keys.toList());
    }
}
