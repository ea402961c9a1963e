package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Checks {@code dev/tests/long-suites.ini} against the compiled tests of all modules. */
@Tag("slow")
class LongSuitesTest {
    private static final Path ROOT = Path.of("..");

    private static List<String> lines;
    private static List<JavaClass> classes;

    /** A line "tests = Class" or "tests = Class#method", and the modules of its suite. */
    private record Entry(String selector, List<String> modules) {
        /** Whether it selects all of this class or method, given with its package. */
        boolean covers(String test) {
            return ("." + test + "#").contains("." + selector + "#");
        }

        /** Whether it selects one method of this class. */
        boolean isPartOf(String test) {
            return selector.contains("#") && ("." + test).endsWith("." + selector.split("#")[0]);
        }
    }

    @BeforeAll
    static void read() throws IOException {
        lines = Files.readAllLines(ROOT.resolve("dev/tests/long-suites.ini"));
        List<Path> directories =
                Files.readAllLines(ROOT.resolve("pom.xml")).stream()
                        .filter(line -> line.contains("<module>"))
                        .map(line -> line.replaceAll("</?module>", "").strip())
                        .map(module -> ROOT.resolve(module).resolve("target/test-classes"))
                        .filter(Files::isDirectory)
                        .toList();
        ClassFileImporter importer =
                new ClassFileImporter().withImportOption(file -> !file.contains("$"));
        // Reading the libraries that the tests use would take most of the time.
        ArchConfiguration.withThreadLocalScope(
                configuration -> {
                    configuration.setResolveMissingDependenciesFromClassPath(false);
                    classes =
                            importer.importPaths(directories).stream()
                                    .filter(
                                            type ->
                                                    !type.getModifiers()
                                                            .contains(JavaModifier.ABSTRACT))
                                    .toList();
                });
    }

    @Test
    void everyLongTestIsInExactlyOneSuite() {
        List<String> longTests =
                classes.stream()
                        .filter(type -> type.getSimpleName().endsWith("Test"))
                        .flatMap(LongSuitesTest::longTests)
                        .toList();
        List<Entry> entries = entries();

        assertThat(longTests)
                .contains(
                        "io.matriarch.endtoend.PackageTest",
                        "io.matriarch.faults.FaultRoundsTest#manyRounds");
        for (String test : longTests) {
            assertThat(entries.stream().filter(entry -> entry.covers(test) || entry.isPartOf(test)))
                    .as("entries for %s in long-suites.ini", test)
                    .hasSize(1)
                    .allMatch(entry -> entry.covers(test));
        }
    }

    /** {@code ./test} leaves out the slow rules, so only a long suite runs them. */
    @Test
    void everyConformanceTestIsInASuite() {
        assertThat(entries())
                .map(Entry::selector)
                .containsAll(
                        classes.stream()
                                .map(JavaClass::getSimpleName)
                                .filter(name -> name.endsWith("ConformanceTest"))
                                .toList());
    }

    /** Surefire silently ignores a name that matches nothing, and runs every class that matches. */
    @Test
    void everyEntryNamesOneTestOfItsModules() {
        for (Entry entry : entries()) {
            String[] parts = entry.selector().split("#");
            List<JavaClass> found =
                    classes.stream()
                            .filter(type -> ("." + type.getName()).endsWith("." + parts[0]))
                            .toList();
            assertThat(found).as(entry.selector()).hasSize(1);
            String source = found.get(0).getSource().orElseThrow().getUri().toString();
            assertThat(entry.modules())
                    .as(entry.selector())
                    .anyMatch(module -> source.contains("/" + module + "/target/"));
            if (parts.length > 1) {
                assertThat(found.get(0).getAllMethods())
                        .map(JavaMethod::getName)
                        .contains(parts[1]);
            }
        }
    }

    /** {@code ./test} and the checks above find test classes by their names. */
    @Test
    void theNameOfEveryTestClassEndsInTest() {
        assertThat(classes)
                .filteredOn(
                        type ->
                                type.getAllMethods().stream()
                                        .anyMatch(
                                                method ->
                                                        method.isAnnotatedWith(Test.class)
                                                                || method.isAnnotatedWith(
                                                                        ParameterizedTest.class)))
                .map(JavaClass::getName)
                .isNotEmpty()
                .allMatch(name -> name.endsWith("Test"));
    }

    @Test
    void everyEstimateLeavesAMargin() {
        assertThat(lines.stream().filter(line -> line.startsWith("minutes = ")))
                .hasSameSizeAs(lines.stream().filter(line -> line.startsWith("[")).toList())
                .allMatch(line -> Integer.parseInt(value(line)) <= 24);
    }

    private static List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        List<String> modules = List.of();
        for (String line : lines) {
            if (line.startsWith("module = ")) {
                modules = List.of(value(line).split(","));
            } else if (line.startsWith("tests = ") && !line.contains("*")) {
                entries.add(new Entry(value(line), modules));
            }
        }
        return entries;
    }

    private static String value(String line) {
        return line.substring(line.indexOf('=') + 1).strip();
    }

    /** The class if it is tagged as a whole, otherwise its tagged methods. */
    private static Stream<String> longTests(JavaClass type) {
        if (type.getClassHierarchy().stream().anyMatch(LongSuitesTest::isLong)) {
            return Stream.of(type.getName());
        }
        return type.getAllMethods().stream()
                .filter(LongSuitesTest::isLong)
                .map(method -> type.getName() + "#" + method.getName());
    }

    private static boolean isLong(HasAnnotations<?> element) {
        return Stream.concat(
                        element.tryGetAnnotationOfType(Tag.class).stream(),
                        element.tryGetAnnotationOfType(Tags.class).stream()
                                .flatMap(tags -> Stream.of(tags.value())))
                .anyMatch(tag -> tag.value().equals("long"));
    }
}
