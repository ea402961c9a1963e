package io.matriarch.cli.generate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the built-in shell scripts that run on the hosts. */
final class Scripts {
    private Scripts() {}

    /** The script with this name in the package of that class. */
    static String read(Class<?> beside, String name) {
        try (InputStream text = beside.getResourceAsStream(name)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("could not read the built-in script " + name, e);
        }
    }
}
