package io.matriarch.postgres.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * Temporary settings at the end of postgresql.auto.conf. ALTER SYSTEM would override them in any
 * other file, and a value on the command line could not be taken back.
 */
public record AutoConfLines(String lines) {
    /** Appends the lines, unless the file has them. */
    public void add(Installation installation) throws IOException {
        edit(installation, text -> text.replace(lines, "") + lines);
    }

    /** Returns whether the file has changed. */
    public boolean remove(Installation installation) throws IOException {
        return edit(installation, text -> text.replace(lines, ""));
    }

    private static boolean edit(Installation installation, UnaryOperator<String> change)
            throws IOException {
        Path file = installation.dataPath().resolve("postgresql.auto.conf");
        String before = ServerFiles.read(file).orElse("");
        String after = change.apply(before);
        return !after.equals(before) && installation.files().update(file, after);
    }
}
