package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A defect from {@code sql-defects.txt}, which describes the format.
 *
 * @param failures for each test that must report it, a part of the message
 */
record SqlDefect(String name, Map<String, String> failures, List<Patch> patches) {
    private static final Pattern PATCH =
            Pattern.compile("(?m)^in (.+)$|((?:^- .*\n)+)((?:^\\+ .*\n)*)");

    record Patch(String file, String original, String replacement) {
        String applyTo(String source) {
            Pattern pattern =
                    Pattern.compile(
                            Stream.of(original.strip().split("\\s+"))
                                    .map(Pattern::quote)
                                    .collect(Collectors.joining("\\s+")));
            assertThat(pattern.matcher(source).results().count())
                    .as("occurrences in %s of: %s", file, original)
                    .isOne();
            return pattern.matcher(source)
                    .replaceFirst(Matcher.quoteReplacement(replacement.strip()));
        }
    }

    static List<SqlDefect> all() throws IOException {
        String[] blocks =
                Files.readString(Path.of("src/test/resources/sql-defects.txt"))
                        .split("(?m)^defect ");
        Map<String, SqlDefect> defects = new LinkedHashMap<>();
        for (String block : List.of(blocks).subList(1, blocks.length)) {
            SqlDefect defect =
                    new SqlDefect(
                            block.lines().findFirst().orElseThrow(),
                            new LinkedHashMap<>(),
                            new ArrayList<>());
            values(block, "fails ")
                    .map(line -> line.split(": ", 2))
                    .forEach(parts -> defect.failures.put(parts[0], parts[1]));
            values(block, "plus ")
                    .forEach(other -> defect.patches.addAll(defects.get(other).patches));
            String file = "";
            for (Matcher match = PATCH.matcher(block); match.find(); ) {
                if (match.group(1) != null) {
                    file = match.group(1);
                } else {
                    defect.patches.add(
                            new Patch(
                                    file,
                                    match.group(2).replaceAll("(?m)^..", ""),
                                    match.group(3).replaceAll("(?m)^..", "")));
                }
            }
            defects.put(defect.name, defect);
        }
        return List.copyOf(defects.values());
    }

    private static Stream<String> values(String block, String keyword) {
        return block.lines()
                .filter(line -> line.startsWith(keyword))
                .map(line -> line.substring(keyword.length()));
    }

    /** The text of each changed file, by its name. */
    Map<String, String> patchedFiles(Path project) throws IOException {
        Map<String, String> files = new HashMap<>();
        for (Patch patch : patches) {
            String folder = patch.file.endsWith(".java") ? "src/main/java" : "src/main/resources";
            String original =
                    Files.readString(
                            project.resolve(folder).resolve(SqlSample.PACKAGE).resolve(patch.file));
            files.put(patch.file, patch.applyTo(files.getOrDefault(patch.file, original)));
        }
        return files;
    }
}
