package io.matriarch.backend;

import java.util.Collection;
import java.util.stream.Collectors;

/** Lists addresses, paths or names in a message, without the brackets of a Java collection. */
public final class CommaList {
    private CommaList() {}

    /** Joins the items with commas. */
    public static String of(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
