package io.matriarch.postgres.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the file systems that are mounted inside a directory, including bind mounts. */
public final class MountPoints {
    private static final int MOUNT_POINT_FIELD = 4;

    /** The kernel writes a space, a tab, a newline and a backslash as an octal escape. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private MountPoints() {}

    public static List<String> inside(Path directory) throws IOException {
        byte[] table = Files.readAllBytes(Path.of("/proc/self/mountinfo"));
        return inside(directory, new String(table, StandardCharsets.UTF_8));
    }

    public static List<String> inside(Path directory, String mountinfo) {
        return mountinfo
                .lines()
                .map(line -> unescaped(line.split(" ")[MOUNT_POINT_FIELD]))
                .filter(point -> point.startsWith(directory + "/"))
                .distinct()
                .toList();
    }

    private static String unescaped(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(
                        escape ->
                                Matcher.quoteReplacement(
                                        Character.toString(Integer.parseInt(escape.group(1), 8))));
    }
}
