package io.matriarch.engine.config.value;

import java.util.regex.Pattern;

/** Hides passwords in configuration values that are printed or logged. */
public final class Secrets {
    /** Printed in place of a secret. */
    public static final String HIDDEN = "******";

    /** Marks a value in a sample configuration that the operator must supply. */
    public static final String PLACEHOLDER = "#FIXME";

    /** In a URL, and in a connection string. */
    private static final Pattern PASSWORD =
            Pattern.compile(
                    "(?<=://[^:@/\\s]{0,200}:)[^@/\\s]+(?=@)|(?<=\\bpassword=)('[^']*'|\\S+)");

    private Secrets() {}

    /** Without the password of a URL or of a connection string. */
    public static String masked(String text) {
        return PASSWORD.matcher(text).replaceAll(HIDDEN);
    }
}
