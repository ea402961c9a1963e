package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Settings that are understood and do nothing yet. An operator who set one believes that it is on,
 * so each is named wherever it stands. Which they are is declared with the others: when one works,
 * its declaration says so, and all that is said here goes. Pure.
 */
public final class SettingsWithoutEffect {
    private SettingsWithoutEffect() {}

    /** A setting as it stands in a document. */
    private record Found(Setting setting, String path) {
        String listed(String place) {
            String remark = setting.meaning();
            String more = place + (place.isEmpty() || remark.isEmpty() ? "" : ": ") + remark;
            return path + (more.isEmpty() ? "" : " (" + more + ")");
        }
    }

    /** What to say of a dynamic configuration: one sentence at most. */
    public static List<String> sentences(Map<String, Object> document) {
        List<Found> found = new ArrayList<>();
        look(Declarations.DYNAMIC, document, "", found);
        return sentences(found, new Places(Map.of(), ""));
    }

    /** The same of a local one, with the part that a cluster is founded with. */
    public static List<String> sentences(Map<String, Object> document, Places places) {
        List<Found> found = new ArrayList<>();
        look("", document, "", found);
        return sentences(found, places);
    }

    private static List<String> sentences(List<Found> found, Places places) {
        List<String> listed =
                found.stream().map(each -> each.listed(places.nearest(each.path))).toList();
        return listed.isEmpty()
                ? List.of()
                : List.of(
                        (listed.size() == 1
                                        ? "this setting has no effect: "
                                        : "these settings have no effect: ")
                                + String.join(", ", listed));
    }

    /**
     * @param section where the keys are declared
     * @param at what is in front of them for the operator
     */
    private static void look(
            String section, Map<String, Object> values, String at, List<Found> found) {
        for (Setting setting : Declarations.section(section).values()) {
            String path = section.isEmpty() ? setting.key() : section + "." + setting.key();
            Object value = values.get(setting.key());
            if (value != null && !setting.works()) {
                if (asksForMore(setting, value)) {
                    found.add(new Found(setting, at + setting.key()));
                }
            } else if (setting.type().isSection() && value instanceof Map<?, ?> inner) {
                look(path, Json.keyed(inner), at + setting.key() + ".", found);
            }
        }
    }

    /** Whether a value wants something else than what happens anyway. */
    private static boolean asksForMore(Setting setting, Object value) {
        String usual = setting.usual();
        return switch (setting.type().kind()) {
            case BOOLEAN -> Words.flag(value).orElse(false) != Words.on(usual);
            case TIME ->
                    GucNumber.integer(value.toString(), "s")
                            .filter(seconds -> !seconds.toString().equals(usual))
                            .isPresent();
            default -> !value.toString().isEmpty() && !value.toString().equalsIgnoreCase(usual);
        };
    }
}
