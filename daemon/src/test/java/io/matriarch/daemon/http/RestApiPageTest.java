package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks docs/rest-api.md against the routes in the code and against openapi.yaml. */
class RestApiPageTest {
    private static final Path PAGE = Path.of("..", "docs", "rest-api.md");
    private static final Pattern ROUTE = Pattern.compile("`([A-Z]+ /[\\w-]*)`");

    /** The page says once that any protected request can get these. */
    private static final Set<String> COMMON_CODES =
            Set.of("400", "401", "403", "411", "413", "500", "503");

    @Test
    void tablesListExactlyTheRoutesOfTheCode() throws IOException {
        Set<String> listed = new TreeSet<>();
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith("| ")) {
                ROUTE.matcher(line.split("\\|")[1]).results().forEach(m -> listed.add(m.group(1)));
            }
        }
        try (Api api = new Api()) {
            Set<String> routes = RouteList.of(api);
            routes.removeIf(route -> route.matches("(HEAD|OPTIONS) .*"));
            assertThat(listed).isEqualTo(routes);
        }
    }

    @Test
    void eachRouteIsDescribedWithItsParametersAndStatusCodes() throws IOException {
        OpenApiFile file = new OpenApiFile();
        List<String> sections = Arrays.asList(Files.readString(PAGE).split("(?m)^## "));
        assertThat(section(sections, "Errors and limits\n")).contains(COMMON_CODES);
        for (String operation : file.operations()) {
            if (operation.matches("(HEAD|OPTIONS) .*")) {
                continue;
            }
            String text = section(sections, "`" + operation + "`");
            for (String name : file.parameters(operation)) {
                assertThat(text).as(operation).containsPattern("[`?]" + name);
            }
            for (String name : file.requestFields(operation)) {
                assertThat(text).as(operation).contains("`" + name + "`");
            }
            for (String code : file.statusCodes(operation)) {
                if (!COMMON_CODES.contains(code)) {
                    assertThat(text).as(operation).contains(code);
                }
            }
        }
    }

    /** The first section that contains the text, not counting the list of routes. */
    private static String section(List<String> sections, String text) {
        return sections.stream()
                .skip(1)
                .filter(section -> !section.startsWith("Routes\n") && section.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no section contains " + text));
    }
}
