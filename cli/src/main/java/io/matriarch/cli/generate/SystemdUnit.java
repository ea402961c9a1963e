package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * The unit of a member's daemon: the one of the packages, for another place, file or account.
 *
 * @param program the daemon's launcher
 * @param file the member's configuration
 * @param user whose PostgreSQL it is
 */
public record SystemdUnit(String program, String file, String user) {
    public SystemdUnit {
        if (!user.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*")) {
            throw new CtlError("Invalid user name for a systemd unit: " + Comments.word(user));
        }
    }

    public String text() {
        try (InputStream unit = SystemdUnit.class.getResourceAsStream("matriarch.service")) {
            return new String(unit.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(this::here)
                    .collect(Collectors.joining("\n", "", "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException("could not read the built-in systemd unit", e);
        }
    }

    private String here(String line) {
        if (line.startsWith("User=")) {
            return "User=" + user;
        }
        return line.startsWith("ExecStart=")
                ? "ExecStart=" + word(program) + " run " + word(file)
                : line;
    }

    /** In quotes where a blank would end it; a percent or dollar sign would stand for something. */
    private static String word(String text) {
        if (!text.equals(text.replaceAll("\\p{Cntrl}", ""))) {
            throw new CtlError(
                    "A path in a systemd unit cannot contain a control character: "
                            + Comments.word(text));
        }
        String plain = text.replace("%", "%%").replace("$", "$$");
        return plain.matches("[^\\s\"'\\\\;]+")
                ? plain
                : '"' + plain.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
