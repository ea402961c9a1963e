package io.matriarch.postgres.os;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Text that is exchanged with other processes. Java encodes arguments, variables and file names in
 * the charset of the daemon's locale, so only text that was decoded in it can be compared with
 * them, or passed on. For files, see {@link LosslessText}.
 */
public final class NativeText {
    /** The launcher replaces the locale C with C.UTF-8. */
    public static final Charset CHARSET =
            Optional.of(System.getProperty("native.encoding"))
                    .filter(Charset::isSupported)
                    .map(Charset::forName)
                    .filter(charset -> !charset.equals(StandardCharsets.US_ASCII))
                    .orElse(StandardCharsets.UTF_8);

    private NativeText() {}

    /** Fails if a parameter that is about to be used had bytes that could not be decoded. */
    public static String requireIntact(String parameter, String value) throws IOException {
        if (value.indexOf('\uFFFD') >= 0) {
            throw new IOException(
                    "cannot use parameter \"%s\": its value is not valid %s; convert it, or move the command into a script"
                            .formatted(parameter, CHARSET));
        }
        return value;
    }
}
