package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.ServerFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The configuration of a server that was set up without us and keeps it outside of its data
 * directory, as Debian's packages do. Its contents are never changed.
 *
 * @param main its postgresql.conf
 */
public record ForeignConfig(Path main) {
    /** Where Debian's packages keep a folder for each version, and in it one for each cluster. */
    public static final Path ETC =
            Path.of(System.getenv().getOrDefault("PG_CLUSTER_CONF_ROOT", "/etc/postgresql"));

    static final String NAME = "postgresql.conf";

    /** What names a place of this machine, where our own files or another machine's are. */
    private static final Pattern PLACE =
            Pattern.compile(
                    "(?dim)^(?=\\s*(?:data_directory|config_file|hba_file|ident_file|hosts_file"
                            + "|external_pid_file|stats_temp_directory)\\b)");

    private static final Pattern INCLUDE =
            Pattern.compile(
                    "(?dim)^\\s*(include|include_if_exists|include_dir)\\b[\\s=]*'((?:[^']|'')*)'.*$");

    /** The first word of start.conf that is no comment. */
    private static final Pattern START = Pattern.compile("(?dm)^\\s*([^#\\s]+)");

    /**
     * The one that the last start has read. If nobody knows that and the data directory holds none,
     * the one that a package keeps for it.
     */
    public static Optional<ForeignConfig> of(Path data, Path etc) throws IOException {
        Path own = data.resolve(NAME);
        Optional<ForeignConfig> used =
                LastStart.of(data)
                        .configuration()
                        .filter(file -> !same(file, own))
                        .map(ForeignConfig::new);
        // The note of the last start may have come from another machine with the data.
        if (used.isPresent() && used.get().serves(data).orElse(true)) {
            return used;
        }
        return Files.exists(own) ? Optional.empty() : packaged(data, etc);
    }

    /**
     * The one below a folder like {@link #ETC} that names this data directory, whether there is any
     * data or not.
     */
    public static Optional<ForeignConfig> packaged(Path data, Path etc) throws IOException {
        for (Path version : folders(etc)) {
            for (Path cluster : folders(version)) {
                ForeignConfig config = new ForeignConfig(cluster.resolve(NAME));
                if (Files.isReadable(config.main) && config.serves(data).orElse(false)) {
                    return Optional.of(config);
                }
            }
        }
        return Optional.empty();
    }

    /** What cannot be listed is nothing that we are to know. */
    static List<Path> folders(Path parent) {
        File[] entries = parent.toFile().listFiles(File::isDirectory);
        return entries == null
                ? List.of()
                : Arrays.stream(entries).map(File::toPath).sorted().toList();
    }

    /** Whether it is for this data directory; empty if it does not say. */
    private Optional<Boolean> serves(Path data) throws IOException {
        return place("data_directory").map(named -> same(named, data));
    }

    /** One place, whatever symbolic links lead to it. */
    static boolean same(Path a, Path b) {
        return new DataDirectory(a).realPath().equals(new DataDirectory(b).realPath());
    }

    Optional<Path> place(String setting) throws IOException {
        Matcher line =
                Pattern.compile("(?dim)^\\s*" + setting + "\\s*=?\\s*'([^']+)'")
                        .matcher(inlined(main, 0));
        Optional<Path> last = Optional.empty();
        while (line.find()) {
            last = Optional.of(main.resolveSibling(LosslessText.path(line.group(1))));
        }
        return last;
    }

    /**
     * Who may connect, and who is who there.
     *
     * @param own the file in the data directory, which counts unless another one is named
     */
    Optional<String> rules(String setting, Path own) throws IOException {
        Path usual = Files.exists(own) ? own : main.resolveSibling(own.getFileName());
        Path file = place(setting).orElse(usual);
        return Files.isRegularFile(file) ? Optional.of(LosslessText.read(file)) : Optional.empty();
    }

    /** All of it in one text, without places, so that it can travel to other members. */
    String text() throws IOException {
        return "# Taken over from " + main + "\n" + portable(inlined(main, 0));
    }

    private static String inlined(Path file, int depth) throws IOException {
        StringBuilder text = new StringBuilder();
        Matcher include = INCLUDE.matcher(LosslessText.read(file));
        while (include.find()) {
            StringBuilder included = new StringBuilder("# " + include.group().strip());
            for (Path each : included(file, include, depth)) {
                included.append('\n').append(inlined(each, depth + 1));
            }
            include.appendReplacement(text, Matcher.quoteReplacement(included.toString()));
        }
        return include.appendTail(text).toString();
    }

    /** Whether a server that reads {@code file} also reads this configuration. */
    boolean isPartOf(Path file) throws IOException {
        return isPartOf(file, 0);
    }

    private boolean isPartOf(Path file, int depth) throws IOException {
        if (same(file, main)) {
            return true;
        }
        Matcher include = INCLUDE.matcher(ServerFiles.read(file).orElse(""));
        while (include.find()) {
            for (Path each : included(file, include, depth)) {
                if (isPartOf(each, depth + 1)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Path> included(Path file, Matcher include, int depth) throws IOException {
        Path named = file.resolveSibling(LosslessText.path(include.group(2).replace("''", "'")));
        return depth < 10 ? named(named) : List.of();
    }

    /** Of a folder the files that PostgreSQL reads, in its order. */
    private static List<Path> named(Path named) throws IOException {
        if (!Files.isDirectory(named)) {
            return Files.isRegularFile(named) ? List.of(named) : List.of();
        }
        try (Stream<Path> files = Files.list(named)) {
            return files.filter(f -> f.getFileName().toString().matches("[^.].*\\.conf"))
                    .sorted()
                    .toList();
        }
    }

    /** A configuration that came from another machine, or goes to one. */
    static String portable(String text) {
        return PLACE.matcher(text).replaceAll("#");
    }

    public Path start() {
        return main.resolveSibling("start.conf");
    }

    /** Why this server must not be run by us yet, with the way out. */
    public Optional<String> objection() throws IOException {
        Optional<String> said = ServerFiles.read(start());
        Matcher word = START.matcher(said.orElse(""));
        // For the package's tools a cluster of theirs starts at boot unless its file says no.
        boolean auto = word.find() ? word.group(1).equals("auto") : main.startsWith(ETC);
        return auto
                ? Optional.of(
                        start()
                                + (said.isPresent() ? " is set to" : " does not exist, which means")
                                + " \"auto\", so the PostgreSQL package would start this server at"
                                + " boot without Matriarch; run: echo manual >"
                                + start())
                : Optional.empty();
    }

    private static boolean isComment(String line) {
        return line.isBlank() || line.strip().startsWith("#");
    }

    /** From now on the package starts no server there; what people wrote into the file stays. */
    public void startByHand() throws IOException {
        List<String> lines = new ArrayList<>();
        ServerFiles.read(start())
                .ifPresent(
                        text -> text.lines().filter(ForeignConfig::isComment).forEach(lines::add));
        lines.add("manual\n");
        // In place: it has to stay readable for all.
        Files.write(start(), LosslessText.encode(String.join("\n", lines)));
    }
}
