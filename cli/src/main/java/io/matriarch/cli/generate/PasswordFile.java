package io.matriarch.cli.generate;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The password of a database's owner, in the format of {@code .pgpass}, which libpq and JDBC read.
 */
public final class PasswordFile {
    private static final String FIELD = "(?:\\\\.|[^:\\\\\\r\\n])*+";
    private static final Pattern LINE =
            Pattern.compile("(?m)^(?!#)(?:" + FIELD + ":){3}(" + FIELD + "):(" + FIELD + ")");

    private PasswordFile() {}

    /** Its name in the cluster's directory. */
    public static String name(String owner) {
        return SecretFiles.PREFIX + linkName(owner);
    }

    /** The name of the link to it, beside {@code cluster.yml}. */
    public static String linkName(String owner) {
        return URLEncoder.encode(owner, StandardCharsets.UTF_8) + ".pgpass";
    }

    static String text(String owner, String password) {
        return "*:*:*:%s:%s\n".formatted(owner.replaceAll("[:*\\\\]", "\\\\$0"), password);
    }

    /** That of the first entry for this role; empty text if there is none. */
    public static String password(String owner, String text) {
        return LINE.matcher(text)
                .results()
                .filter(line -> line.group(1).equals("*") || unescape(line.group(1)).equals(owner))
                .map(line -> unescape(line.group(2)))
                .findFirst()
                .orElse("");
    }

    private static String unescape(String field) {
        return field.replaceAll("\\\\(.)", "$1");
    }
}
