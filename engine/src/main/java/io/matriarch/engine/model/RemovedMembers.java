package io.matriarch.engine.model;

import java.util.List;
import java.util.Optional;

/**
 * The dynamic setting {@code removed_members}: members whose absence is not a problem. An entry
 * includes a part of the member's ID, so it does not cover a later member with the same name. No
 * decision depends on it.
 */
public record RemovedMembers(List<?> entries) {
    public static final String KEY = "removed_members";
    private static final int ID_DIGITS = 8;

    public static RemovedMembers of(Settings settings) {
        return new RemovedMembers(
                settings.document().get(KEY) instanceof List<?> list ? list : List.of());
    }

    /** The entry for a member. It needs no quotes in YAML. */
    public static String entry(String name, Optional<String> id) {
        String prefix =
                id.map(text -> text.substring(0, Math.min(ID_DIGITS, text.length()))).orElse("any");
        return (name + "/" + prefix).replaceAll("[^\\p{L}\\p{N}_./-]", "_");
    }

    public boolean covers(String name, Optional<String> id) {
        return entries.contains(entry(name, id));
    }
}
