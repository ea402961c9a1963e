package io.matriarch.daemon.check;

import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The programs of PostgreSQL, and whether the data directory fits them. */
final class Programs {
    private static final String BIN_DIR = "postgresql.bin_dir";
    private static final String DATA_DIR = "postgresql.data_dir";
    private static final List<String> NEEDED =
            List.of("postgres", "initdb", "pg_controldata", "pg_basebackup");
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ([0-9]+)");

    private final ConfigCheck check;
    private final List<Problem> problems = new ArrayList<>();

    Programs(ConfigCheck check) {
        this.check = check;
    }

    List<Problem> problems() {
        if (check.value("postgresql").isEmpty()) {
            return problems;
        }
        Optional<Path> folder = check.text(BIN_DIR).map(Path::of);
        if (folder.filter(path -> !Files.exists(path)).isPresent()) {
            wrong(BIN_DIR, "Directory '" + folder.get() + "' does not exist.");
        } else if (folder.filter(path -> !Files.isDirectory(path)).isPresent()) {
            wrong(BIN_DIR, "'" + folder.get() + "' is not a directory.");
        } else {
            programs(folder);
        }
        check.text(DATA_DIR).map(Path::of).ifPresent(data -> data(data, folder));
        return problems;
    }

    private void programs(Optional<Path> folder) {
        List<String> needed = new ArrayList<>(NEEDED);
        if (check.text("postgresql.use_pg_rewind").filter("true"::equals).isPresent()) {
            needed.add("pg_rewind");
        }
        for (String program : needed) {
            if (find(program, folder).isEmpty()) {
                wrong(
                        BIN_DIR,
                        "does not contain '"
                                + name(program)
                                + "' in '"
                                + folder.map(Path::toString).orElse("$PATH")
                                + "'");
            }
        }
    }

    private String name(String program) {
        return check.text("postgresql.bin_name." + program).orElse(program);
    }

    private Optional<Path> find(String program, Optional<Path> folder) {
        return folder.map(Stream::of)
                .orElseGet(
                        () ->
                                Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
                                        .map(Path::of))
                .map(path -> path.resolve(name(program)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private void data(Path data, Optional<Path> folder) {
        if (Files.exists(data) && !Files.isDirectory(data)) {
            wrong(DATA_DIR, "didn't pass validation: is not a directory");
            return;
        }
        try (Stream<Path> files =
                Files.isDirectory(data) ? Files.list(data) : Stream.<Path>empty()) {
            if (files.allMatch(file -> file.endsWith("lost+found"))) {
                return; // a new cluster, or a copy of one, will be made here
            }
            Path version = data.resolve("PG_VERSION");
            if (!Files.exists(version)) {
                wrong(DATA_DIR, "didn't pass validation: doesn't look like a valid data directory");
                return;
            }
            version(Files.readString(version).strip(), folder);
        } catch (IOException e) {
            problems.add(
                    check.problem(
                            Grade.WARNING, DATA_DIR, "could not be read: " + FileErrors.reason(e)));
        }
    }

    private void version(String ofData, Optional<Path> folder) throws IOException {
        Optional<Path> postgres = find("postgres", folder);
        if (postgres.isEmpty()) {
            return; // told already
        }
        Process process =
                new ProcessBuilder(postgres.get().toString(), "--version")
                        .redirectErrorStream(true)
                        .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher installed = VERSION.matcher(said);
        if (installed.find() && !installed.group(1).equals(ofData)) {
            wrong(
                    DATA_DIR,
                    "didn't pass validation: data_dir directory postgresql version ("
                            + ofData
                            + ") doesn't match with 'postgres --version' output ("
                            + installed.group(1)
                            + ")");
        }
    }

    private void wrong(String path, String why) {
        problems.add(check.problem(Grade.ERROR, path, why));
    }
}
