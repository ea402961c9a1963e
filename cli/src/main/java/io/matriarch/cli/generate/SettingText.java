package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.value.Words;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The value of a setting in a plan: one line of YAML, without secrets. */
public final class SettingText {
    private static final String HIDDEN = "******";
    private static final String UNCHANGED = "...";
    private static final Pattern SECRET_PATH = Pattern.compile("(?i).*(password|secret|token|key)");

    /** In a pg_hba rule or a command, such as {@code ldapbindpasswd=}. */
    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?i)((?:pass|secret|token|key)\\w{0,20}=)(\"[^\"]*\"|'[^']*'|\\S+)");

    private SettingText() {}

    /** Such as {@code work_mem: 4MB -> 8MB}. */
    public static String change(String path, Optional<Object> before, Optional<Object> after) {
        return "%s: %s -> %s".formatted(path, of(path, before, after), of(path, after, before));
    }

    /** Of a list, only the items that the other value lacks, unless just their order differs. */
    public static String of(String path, Optional<Object> value, Optional<Object> other) {
        if (value.isEmpty()) {
            return "(not set)";
        }
        if (SECRET_PATH.matcher(path).matches()) {
            return HIDDEN;
        }
        Object shown = value.get();
        if (shown instanceof List<?> items
                && other.orElse(null) instanceof List<?> others
                && !new HashSet<>(items).equals(new HashSet<>(others))) {
            shown = withoutUnchanged(items, others);
        }
        Object masked = maskOptions(ConfigText.shown(Map.of(path, shown)).get(path));
        return Words.isScalar(masked)
                ? masked.toString()
                : YamlText.flow(masked).replace("'" + UNCHANGED + "'", UNCHANGED);
    }

    /** Keeps the position of each item, because the order of pg_hba rules matters. */
    private static List<Object> withoutUnchanged(List<?> items, List<?> others) {
        List<Object> shown = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            if (!others.contains(items.get(i))) {
                shown.add(items.get(i));
            } else if (i == 0 || !others.contains(items.get(i - 1))) {
                shown.add(UNCHANGED);
            }
        }
        return shown;
    }

    private static Object maskOptions(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(SettingText::maskOptions).toList();
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> masked = new LinkedHashMap<>(Json.keyed(map));
            masked.replaceAll((key, inner) -> maskOptions(inner));
            return masked;
        }
        return value instanceof String text
                ? SECRET_OPTION.matcher(text).replaceAll("$1" + HIDDEN)
                : value;
    }
}
