package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.postgres.bootstrap.StoredDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether a member's PostgreSQL can run on this host.
 *
 * @param binDir empty text for the programs on the PATH
 */
record PostgresChecks(String binDir, Report report) {
    private Program postgres(String... arguments) {
        return Program.of(Program.in(binDir, "postgres")).with(List.of(arguments));
    }

    /**
     * @param user of the daemon
     */
    void inspect(MemberRequest.Postgres member, String user) throws IOException {
        Path data = Path.of(member.dataDir());
        StoredDatabase database = new StoredDatabase(data);
        report.add(Fact.DATA_VERSION, TextFiles.read(data.resolve("PG_VERSION")));
        database.systemId().ifPresent(id -> report.add(Fact.SYSTEM_ID, id));
        if (database.runsWithoutDaemon()) {
            report.add(Fact.FOREIGN_SERVER, true);
            checkEnvironment(database);
        }
        checkPaths(data, Path.of(member.pgpass()), user);
        String program = Program.in(binDir, "postgres");
        if (!Program.exists(program)) {
            report.add(
                    Fact.ERROR,
                    program + " does not exist; install PostgreSQL, or correct postgresql.bin_dir");
            return;
        }
        report.add(
                Fact.VERSION,
                TextFiles.find("^\\D*(\\d+)", postgres("--version").output()).getFirst());
        report.add(
                Fact.RELOADABLE,
                String.join(
                        "\n",
                        TextFiles.find(
                                "^([^\t\n]+)\t(?!postmaster\t)",
                                postgres("--describe-config").output())));
        OtherServers.find(binDir).report(data, member.port(), report);
        TextFiles.find("^([\\w.]+) *=", TextFiles.read(data.resolve("postgresql.auto.conf")))
                .forEach(name -> report.add(Fact.ALTERED, name.toLowerCase(Locale.ROOT)));
        checkParameters(member.parameters());
    }

    private void checkEnvironment(StoredDatabase database) throws IOException {
        Optional<Path> file =
                database.debianStartFile().map(it -> it.resolveSibling("environment"));
        List<String> names =
                file.isEmpty()
                        ? List.of()
                        : TextFiles.find("^\\s*(\\w+)\\s*=", TextFiles.read(file.get()));
        if (!names.isEmpty()) {
            report.add(
                    Fact.WARNING,
                    "the daemon does not read %s; if the server needs %s, first add Environment lines with \"systemctl edit matriarch\" on all members"
                            .formatted(file.get(), String.join(", ", names)));
        }
    }

    private void checkPaths(Path data, Path pgpass, String user) throws IOException {
        Optional<Path> closed = unwritable(data, user);
        if (closed.isPresent()) {
            report.add(
                    Fact.ERROR,
                    "the user %s cannot write to %s; create %s and its parent with that owner"
                            .formatted(user, closed.get(), data));
        } else {
            unwritable(data.getParent(), user)
                    .map(
                            parent ->
                                    "the user %s cannot write to %s, where the daemon keeps files beside %s; give that user this directory, or use a subdirectory as postgresql.data_dir"
                                            .formatted(user, parent, data))
                    .ifPresent(text -> report.add(Fact.OBSTACLE, text));
        }
        if (pgpass.isAbsolute() && unwritable(pgpass.getParent(), user).isPresent()) {
            report.add(
                    Fact.OBSTACLE,
                    "the user %s cannot write %s; create its directory with that owner, or remove postgresql.pgpass from cluster.yml"
                            .formatted(user, pgpass));
        }
    }

    /** The existing directory that keeps the user from writing to this one, or from creating it. */
    static Optional<Path> unwritable(Path directory, String user) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        return Program.of("test", "-w", existing.toString()).as(user).run().ok()
                ? Optional.empty()
                : Optional.of(existing);
    }

    void checkParameters(String parameters) throws IOException {
        try (Scratch scratch = Scratch.create()) {
            scratch.write("postgresql.conf", parameters + "\n");
            Program.Result libraries =
                    postgres(
                                    "-C",
                                    "shared_preload_libraries",
                                    "-D",
                                    scratch.directory().toString(),
                                    "--lc_messages=C")
                            .run();
            if (!libraries.ok()) {
                TextFiles.find("LOG: +(.*?parameter.*?)(?: in file \".*)?$", libraries.errors())
                        .forEach(
                                error -> report.add(Fact.ERROR, "postgresql.parameters: " + error));
            } else if (parameters
                    .lines()
                    .noneMatch(line -> line.startsWith("dynamic_library_path"))) {
                checkLibraries(libraries.output());
            }
        }
    }

    private void checkLibraries(String list) throws IOException {
        List<String> names =
                Stream.of(list.replaceAll("[\"\\s]", "").split(","))
                        .filter(name -> name.matches("[^/.]+"))
                        .toList();
        String pgConfig = Program.in(binDir, "pg_config");
        // The server's package need not have that program.
        if (names.isEmpty() || !Program.exists(pgConfig)) {
            return;
        }
        Path directory = Path.of(Program.of(pgConfig, "--pkglibdir").output());
        names.stream()
                .map(name -> directory.resolve(name + ".so"))
                .filter(Files::notExists)
                .forEach(
                        file ->
                                report.add(
                                        Fact.ERROR,
                                        "the preloaded library %s is not installed"
                                                .formatted(file)));
    }

    /** PostgreSQL tests each one as it would at its start. */
    void checkLocales(List<String> locales) throws IOException {
        try (Scratch scratch = Scratch.create()) {
            scratch.write("postgresql.conf", "");
            for (String locale : locales) {
                if (!postgres(
                                "-C",
                                "lc_time",
                                "-D",
                                scratch.directory().toString(),
                                "--lc_time=" + locale)
                        .run()
                        .ok()) {
                    report.add(Fact.MISSING, locale);
                }
            }
        }
    }
}
