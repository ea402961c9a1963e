package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The packaged systemd unit, adapted to another installation.
 *
 * @param program the daemon's launcher
 * @param file the member's configuration file
 * @param config the contents of that file
 * @param user empty for that of the former unit, or else postgres
 */
public record SystemdUnit(
        String program, String file, Map<String, Object> config, Optional<String> user) {
    public SystemdUnit {
        if (user.filter(name -> !name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*")).isPresent()) {
            throw new CtlError(
                    "Invalid user name for a systemd unit: " + Comments.word(user.get()));
        }
    }

    /** The unit, with the settings of the one that it replaces. */
    public String text(FormerUnit former) {
        try (InputStream unit = SystemdUnit.class.getResourceAsStream("matriarch.service")) {
            return new String(unit.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> adapt(line, former))
                    .collect(Collectors.joining("\n", "", "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException("could not read the built-in systemd unit", e);
        }
    }

    /** The former settings come last in their section, so that they override the defaults. */
    private String adapt(String line, FormerUnit former) {
        return switch (line.split("=")[0]) {
            case "User" -> user.or(former::user).map("User="::concat).orElse(line);
            case "ExecStart" ->
                    ("ExecStart=" + word(program) + " run " + word(file)).replace("$", "$$");
            case "RequiresMountsFor" -> directories(config).isEmpty() ? line : mounts(config);
            case "[Service]" -> former.paragraph("[Unit]") + line;
            case "[Install]" -> former.paragraph("[Service]") + line;
            default -> line;
        };
    }

    /** The line that makes the service wait for the volumes of this configuration. */
    static String mounts(Map<String, Object> config) {
        return "RequiresMountsFor="
                + directories(config).stream()
                        .map(SystemdUnit::word)
                        .collect(Collectors.joining(" "));
    }

    private static List<String> directories(Map<String, Object> config) {
        List<String> paths = new ArrayList<>();
        for (String name : List.of("postgresql", "raft")) {
            if (config.get(name) instanceof Map<?, ?> section
                    && section.get("data_dir") instanceof String path
                    && path.startsWith("/")) {
                paths.add(path);
            }
        }
        return paths;
    }

    /** Quotes a path, and escapes the percent sign of specifiers. */
    private static String word(String text) {
        if (!text.equals(text.replaceAll("\\p{Cntrl}", ""))) {
            throw new CtlError(
                    "A path in a systemd unit cannot contain a control character: "
                            + Comments.word(text));
        }
        String plain = text.replace("%", "%%");
        return plain.matches("[^\\s\"'\\\\;]+")
                ? plain
                : '"' + plain.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
