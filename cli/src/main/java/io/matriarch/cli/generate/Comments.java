package io.matriarch.cli.generate;

/** Text of the operator's in a comment of a generated file. */
public final class Comments {
    private Comments() {}

    /** In quotes, and on one line: what follows a line end would be no comment any more. */
    public static String word(String text) {
        return '"' + text.replaceAll("\\p{Cntrl}|\\R", " ") + '"';
    }
}
