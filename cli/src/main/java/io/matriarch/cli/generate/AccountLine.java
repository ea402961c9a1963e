package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;

/** An account and its password, as poolers keep them in a file. */
public final class AccountLine {
    private AccountLine() {}

    /** For {@code userlist.txt}. A quote is doubled. */
    public static String ofPgbouncer(String user, String password) {
        return quoted(user) + " " + quoted(password);
    }

    /** For {@code pool_passwd}. Everything behind the mark is the password. */
    public static String ofPgpool(String user, String password) {
        if (user.contains(":")) {
            throw new CtlError(
                    "Cannot write user name "
                            + Comments.word(user)
                            + " to pool_passwd: it contains a colon");
        }
        return oneLine(user) + ":TEXT" + oneLine(password);
    }

    private static String quoted(String text) {
        return '"' + oneLine(text).replace("\"", "\"\"") + '"';
    }

    private static String oneLine(String text) {
        if (text.matches("(?s).*[\\r\\n\\x00].*")) {
            throw new CtlError("A user name or password in this file cannot contain a line break");
        }
        return text;
    }
}
