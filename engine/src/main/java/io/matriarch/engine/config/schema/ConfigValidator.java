package io.matriarch.engine.config.schema;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Setting.Effect;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.NearMiss;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.engine.config.value.Secrets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the problems of a document: the errors of its parsed values, missing settings, unknown
 * keys, and settings without effect.
 */
public final class ConfigValidator {
    private static final Set<String> METHOD_KEYS =
            Set.of("command", "keep_data", "no_params", "no_leader");

    private final Map<String, Set<String>> stores;
    private final List<Problem> problems = new ArrayList<>();
    private final List<String> withoutEffect = new ArrayList<>();

    private ConfigValidator(Map<String, Set<String>> stores) {
        this.stores = stores;
    }

    /** The top-level keys of a member's file that are known, and do not select a DCS. */
    public static Set<String> keysExceptStores() {
        Set<String> keys = new HashSet<>(Declarations.section("").keySet());
        keys.removeAll(Declarations.stores());
        keys.addAll(Declarations.section(Declarations.DYNAMIC).keySet());
        return keys;
    }

    /**
     * The errors and unknown keys, in the order of the declarations. A warning about settings
     * without effect is recorded in the document.
     *
     * @param stores each DCS section, with the keys that its plug-in declares, if it declares any
     */
    public static List<Problem> validate(ConfigSection top, Map<String, Set<String>> stores) {
        ConfigValidator validator = new ConfigValidator(stores);
        validator.checkSection(top);
        stores.forEach(
                (name, keys) -> {
                    if (!keys.isEmpty() && top.values().get(name) instanceof Map) {
                        validator.checkKeys(top.section(name), keys);
                    }
                });
        List<String> ignored = validator.withoutEffect;
        if (!ignored.isEmpty()) {
            String subject = ignored.size() == 1 ? "this setting has" : "these settings have";
            top.warn(subject + " no effect: " + String.join(", ", ignored));
        }
        return validator.problems;
    }

    private void checkSection(ConfigSection section) {
        Map<String, Setting> declared = Declarations.section(section.declaredPath());
        declared.values().forEach(setting -> checkSetting(section, setting));
        Set<String> known = new HashSet<>(declared.keySet());
        if (section.declaredPath().isEmpty()) {
            known.addAll(stores.keySet());
            known.addAll(keysExceptStores());
        }
        checkKeys(section, known);
    }

    private void checkSetting(ConfigSection section, Setting setting) {
        String key = setting.key();
        String path = section.pathOf(key);
        String place = section.places().nearest(path);
        Object written = section.values().get(key);
        Optional<String> error = section.parsed(key).error();
        boolean secret = setting.type().kind() == Kind.SECRET;
        boolean missing = written == null || written.equals("") || written.equals(Map.of());
        if (missing
                && setting.required()
                && !section.declaredPath().startsWith(Declarations.DYNAMIC)) {
            String reason = "is not defined. Required: " + setting.description().replace("`", "");
            problems.add(Problem.wrong(path, "", reason, place));
        } else if (error.isPresent()) {
            // In place of a mapping, an operator may have written "user:password".
            String shown =
                    secret || setting.type().isMapping() ? Secrets.HIDDEN : Problem.shown(written);
            String reason = error.get() + ", allowed: " + setting.type().allowed().replace("`", "");
            problems.add(Problem.wrong(path, shown, reason, place));
        } else if (secret && Secrets.PLACEHOLDER.equals(written)) {
            String reason = "is still the placeholder " + written + "; set your own password";
            problems.add(new Problem(Grade.ERROR, path, path + " " + reason, place));
        } else if (written instanceof Map && setting.type().isMapping()) {
            checkSection(section.section(key));
        } else if (setting.effect() == Effect.NEVER
                && !missing
                && !written.toString().equalsIgnoreCase(setting.defaultValue())) {
            String instead = setting.description().isEmpty() ? "" : ": " + setting.description();
            withoutEffect.add(path + " (" + place + instead + ")");
        }
    }

    private void checkKeys(ConfigSection section, Set<String> known) {
        for (String key : section.values().keySet()) {
            if (!known.contains(key) && !isCustom(section, key, known)) {
                String path = section.pathOf(key);
                String hint =
                        indentationHint(section.declaredPath(), key)
                                .or(() -> spellingHint(key, known))
                                .orElse("");
                String text = path + ": unknown key" + hint;
                problems.add(new Problem(Grade.UNKNOWN, path, text, section.place(key)));
            }
        }
    }

    /** Whether the operator may have chosen this name: of a tag, a method or a parameter. */
    private static boolean isCustom(ConfigSection section, String key, Set<String> known) {
        String path = section.declaredPath();
        Map<String, Object> values = section.values();
        Object value = values.get(key);
        return switch (path) {
            case "tags" ->
                    NearMiss.nearest(key, known).isEmpty()
                            && !(value instanceof Map && isKeyOfParent(path, key));
            case "bootstrap" -> key.equals(values.get("method")) || isMethod(value);
            case "postgresql", Declarations.DYNAMIC + ".postgresql" ->
                    isMethod(value)
                            || contains(values.get("create_replica_methods"), key)
                            || contains(values.get("create_replica_method"), key);
            case "postgresql.parameters", Declarations.DYNAMIC + ".postgresql.parameters" ->
                    !isKeyOfParent(path, key);
            default -> known.isEmpty();
        };
    }

    private static boolean isMethod(Object value) {
        return value instanceof Map<?, ?> map
                && map.keySet().stream().anyMatch(METHOD_KEYS::contains);
    }

    private static boolean contains(Object methods, String key) {
        return methods instanceof List<?> list && list.contains(key);
    }

    private static String parent(String section) {
        return section.substring(0, Math.max(0, section.lastIndexOf('.')));
    }

    private static boolean isKeyOfParent(String section, String key) {
        return !section.isEmpty()
                && !section.equals(Declarations.DYNAMIC)
                && Declarations.section(parent(section)).containsKey(key);
    }

    /** A hint for a key that is valid one level further out, or one level further in. */
    private static Optional<String> indentationHint(String section, String key) {
        if (isKeyOfParent(section, key)) {
            return Optional.of("; it belongs one level further out, so check its indentation");
        }
        return Declarations.sections().stream()
                .filter(other -> !other.isEmpty() && parent(other).equals(section))
                .filter(other -> Declarations.section(other).containsKey(key))
                .map(other -> other.substring(other.lastIndexOf('.') + 1))
                .reduce((first, second) -> first + " or " + second)
                .map(names -> "; it belongs under " + names + ", so check its indentation");
    }

    private static Optional<String> spellingHint(String key, Set<String> known) {
        List<String> longer = known.stream().filter(name -> name.startsWith(key)).toList();
        boolean abbreviated = key.length() >= 4 && longer.size() == 1;
        return NearMiss.nearest(key, known)
                .or(() -> abbreviated ? Optional.of(longer.get(0)) : Optional.empty())
                .map(name -> ", did you mean " + name + "?");
    }
}
