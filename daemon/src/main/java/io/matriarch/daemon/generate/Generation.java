package io.matriarch.daemon.generate;

import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.postgres.bootstrap.RunningServer;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes a first configuration.
 *
 * @param file where it goes; empty = standard output
 * @param variables of the environment
 * @param settings what they say, as a document
 */
public record Generation(
        Optional<Path> file, Map<String, String> variables, Map<String, Object> settings) {
    private static final List<String> FIRST = List.of("scope", "namespace", "name", "log");
    private static final List<String> LAST = List.of("bootstrap", "postgresql", "watchdog", "tags");

    /** For a new cluster. */
    public void sample(PrintStream out) {
        write(new Draft().forNewCluster(settings), out);
    }

    /**
     * For the server that runs.
     *
     * @param dsn a connection string of libpq; empty = as the variables of libpq say
     */
    public void ofServer(String dsn, PrintStream out) {
        Map<String, Object> sample = new Draft().sample(settings);
        write(new ServerDraft(ask(dsn)).over(sample, settings), out);
    }

    private RunningServer ask(String dsn) {
        try {
            return asked(dsn);
        } catch (SQLException e) {
            throw new ConfigException(
                    "Failed to establish PostgreSQL connection: "
                            + e.getMessage()
                            + "; specify the server and a superuser with --dsn",
                    e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("--dsn: " + e.getMessage(), e);
        }
    }

    private RunningServer asked(String dsn) throws SQLException {
        try {
            return RunningServer.ask(dsn, variables, "");
        } catch (RunningServer.PasswordNeeded e) {
            Console console = System.console();
            if (console == null) {
                throw e;
            }
            char[] password = console.readPassword("Please enter the user password:");
            return RunningServer.ask(dsn, variables, String.valueOf(password));
        }
    }

    private void write(Map<String, Object> document, PrintStream out) {
        String text = text(document);
        if (file.isEmpty()) {
            out.print(text);
            return;
        }
        try {
            write(file.get().toAbsolutePath(), text);
        } catch (IOException e) {
            throw new ConfigException(
                    "could not write " + file.get() + ": " + FileErrors.reason(e), e);
        }
    }

    /** Closed to others, because passwords are in it; what was there stays beside it. */
    private static void write(Path to, String text) throws IOException {
        Files.createDirectories(to.getParent());
        Path next =
                Files.createTempFile(
                        to.getParent(),
                        to.getFileName().toString(),
                        ".new",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        Files.writeString(next, text);
        if (Files.exists(to)) {
            Files.move(
                    to,
                    to.resolveSibling(to.getFileName() + "~"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Files.move(next, to, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String text(Map<String, Object> document) {
        List<String> keys = new ArrayList<>(document.keySet());
        keys.removeAll(FIRST);
        keys.removeAll(LAST);
        keys.addAll(0, FIRST);
        keys.addAll(LAST);
        StringBuilder text =
                new StringBuilder("# Replace each " + Draft.OPEN + ", then check the file with")
                        .append(" matriarch --validate-config FILE\n")
                        .append("# Use the same passwords on all members of the cluster.\n");
        for (String key : keys) {
            if (document.containsKey(key)) {
                comment(key, document.get(key), text);
                text.append(ConfigText.yaml(Map.of(key, document.get(key))));
            }
        }
        return text.toString();
    }

    private static void comment(String key, Object value, StringBuilder text) {
        if (value instanceof Map) {
            text.append("\n# ").append(meaning(key));
            if (Declarations.stores().contains(key)) {
                text.append("\n# DCS sections: ").append(String.join(", ", supportedStores()));
            }
            if (key.equals("ctl")) {
                text.append("\n# members: HOST:PORT of each member's REST API. A member without")
                        .append(" data creates no database until all of them have responded.");
            }
            if (key.equals("bootstrap")) {
                text.append("\n# dcs: ").append(meaning(Declarations.DYNAMIC));
            }
            text.append('\n');
        }
    }

    private static List<String> supportedStores() {
        return Declarations.stores().stream().filter(name -> !name.equals("exhibitor")).toList();
    }

    /** Without the marks of the manual. */
    private static String meaning(String path) {
        return Declarations.at(path)
                .map(Setting::description)
                .orElse("")
                .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .replace("`", "");
    }
}
