package io.matriarch.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A small git repository in which the real scripts run against stubs of the other programs. */
final class SourceTree {
    private static final Path SOURCES = Path.of("..");

    private final Path outside;
    private final Path root;
    private final Map<String, String> environment = new HashMap<>();

    /** The exit code and the output of a command. */
    record Result(int code, String output) {
        String lastLine() {
            List<String> lines = output.lines().toList();
            return lines.get(lines.size() - 1);
        }
    }

    SourceTree(Path directory) throws IOException {
        outside = directory;
        root = Files.createDirectories(directory.resolve("tree"));
        environment.put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("XDG_CACHE_HOME", directory.resolve("cache").toString());
        environment.put("MATRIARCH_TEST_STRICT", "");
        environment.put("JAVA_HOME", "");
    }

    /** Copies these files or directories from the real source tree. */
    void copy(String... names) throws IOException {
        for (String name : names) {
            try (Stream<Path> files = Files.walk(SOURCES.resolve(name))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path copy = root.resolve(SOURCES.relativize(file));
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }

    Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** Writes a shell script. The directory {@code bin} is first on the PATH. */
    void script(String name, String body) throws IOException {
        Files.setPosixFilePermissions(
                write(name, "#!/usr/bin/env bash\n" + body + "\n"),
                PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    void setVariable(String name, String value) {
        environment.put(name, value);
    }

    void commit() throws IOException, InterruptedException {
        Result result =
                run(
                        "git init -q && git add -A && git -c user.name=test"
                                + " -c user.email=test@example.com commit -q -m test");
        assertThat(result.code()).as(result.output()).isZero();
    }

    Result run(String command) throws IOException, InterruptedException {
        Path output = outside.resolve("output.txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command);
        builder.directory(root.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("%s has ended", command).isTrue();
        } finally {
            process.destroy();
        }
        return new Result(process.exitValue(), Files.readString(output));
    }
}
