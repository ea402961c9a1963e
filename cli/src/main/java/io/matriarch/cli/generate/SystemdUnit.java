package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final List<String> OPTION_SECTIONS =
            List.of(
                    "postgresql.basebackup",
                    "bootstrap.dcs.postgresql.basebackup",
                    "bootstrap.initdb");

    /** In a tablespace mapping, a backslash escapes an equals sign of a path. */
    private static final Pattern DIRECTORY_OPTION =
            Pattern.compile("(?:waldir|xlogdir|tablespace-mapping=.*[^\\\\])=(/.*)");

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
        if (paths.isEmpty()) {
            return paths;
        }
        for (String section : OPTION_SECTIONS) {
            NewClusterSettings.valueAt(config, section)
                    .ifPresent(options -> addDirectories(options, paths));
        }
        return paths.stream().distinct().toList();
    }

    /**
     * @param options of initdb or pg_basebackup: a mapping, or a list of mappings and flags
     */
    private static void addDirectories(Object options, List<String> paths) {
        switch (options) {
            case List<?> items ->
                    items.stream()
                            .filter(Objects::nonNull)
                            .forEach(item -> addDirectories(item, paths));
            case Map<?, ?> values ->
                    values.forEach((name, value) -> addDirectories(name + "=" + value, paths));
            default -> {
                Matcher option = DIRECTORY_OPTION.matcher(options.toString());
                if (option.matches()) {
                    paths.add(option.group(1).replace("\\=", "="));
                }
            }
        }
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
