package io.matriarch.engine.config.schema;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.NearMiss;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.engine.config.value.Secrets;
import io.matriarch.engine.config.value.Words;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds a document against what is declared: finds keys that nobody reads, values that are not
 * allowed, and what is missing.
 */
public final class ConfigSchema {
    private static final Set<String> METHOD_WORDS =
            Set.of("command", "keep_data", "no_params", "no_leader");

    private final Places places;
    private final Set<String> stores;
    private final List<Problem> problems = new ArrayList<>();

    private ConfigSchema(Places places, Set<String> stores) {
        this.places = places;
        this.stores = stores;
    }

    /** Keys of the dynamic document. */
    public static Set<String> dynamicKeys() {
        return Declarations.section(Declarations.DYNAMIC).keySet();
    }

    /** Keys at the top of a document that belong to no store. */
    public static Set<String> withoutStores() {
        Set<String> keys = new HashSet<>(Declarations.section("").keySet());
        keys.removeAll(Declarations.stores());
        keys.addAll(dynamicKeys());
        return keys;
    }

    /**
     * All that is wrong with a member's document, in the order of the declarations.
     *
     * @param stores each DCS section, with the keys that its plug-in declares, if it declares any
     */
    public static List<Problem> problems(
            Map<String, Object> document, Places places, Map<String, Set<String>> stores) {
        ConfigSchema schema = new ConfigSchema(places, stores.keySet());
        schema.check("", document);
        stores.forEach(
                (name, keys) -> {
                    if (!keys.isEmpty() && document.get(name) instanceof Map<?, ?> section) {
                        Json.keyed(section).keySet().stream()
                                .filter(key -> !keys.contains(key))
                                .forEach(key -> schema.unknown(name, key, keys));
                    }
                });
        return schema.problems;
    }

    /** Likewise, of a dynamic document. */
    public static List<Problem> problemsOfDynamic(Map<String, Object> document, Places places) {
        String prefix = Declarations.DYNAMIC + ".";
        ConfigSchema schema = new ConfigSchema(places.below(prefix), Set.of());
        schema.check(Declarations.DYNAMIC, document);
        return schema.problems.stream().map(problem -> problem.without(prefix)).toList();
    }

    private void check(String path, Map<String, Object> values) {
        Map<String, Setting> declared = Declarations.section(path);
        declared.values()
                .forEach(
                        setting -> {
                            String inner =
                                    path.isEmpty() ? setting.key() : path + "." + setting.key();
                            check(inner, setting, values.get(setting.key()));
                        });
        Set<String> known = new HashSet<>(declared.keySet());
        if (path.isEmpty()) {
            known.addAll(stores);
            known.addAll(dynamicKeys());
        }
        values.forEach(
                (key, value) -> {
                    if (!known.contains(key) && !allowed(path, values, key, value)) {
                        unknown(path, key, known);
                    }
                });
    }

    private void check(String path, Setting setting, Object value) {
        boolean missing = value == null || value.equals("") || value.equals(Map.of());
        if (missing && setting.required() && !path.startsWith(Declarations.DYNAMIC)) {
            problems.add(
                    Problem.wrong(
                            path,
                            "",
                            "is not defined. Required: " + setting.meaning().replace("`", ""),
                            places.nearest(path)));
            return;
        }
        Optional<String> objection =
                ValueCheck.objection(setting.type(), value)
                        .or(() -> leaseObjection(setting, value));
        if (objection.isPresent()) {
            // Where a mapping is wanted somebody may have written user and password in one.
            Kind kind = setting.type().kind();
            boolean hidden =
                    kind == Kind.SECRET || kind == Kind.MAPPING || setting.type().isSection();
            String shown = hidden ? Secrets.HIDDEN : Problem.shown(value);
            problems.add(Problem.wrong(path, shown, objection.get(), places.nearest(path)));
        } else if (setting.type().kind() == Kind.SECRET && Secrets.PLACEHOLDER.equals(value)) {
            String text = path + " is still the placeholder " + value + "; set your own password";
            problems.add(new Problem(Grade.ERROR, path, text, places.nearest(path)));
        } else if (value instanceof Map<?, ?> map && !Declarations.section(path).isEmpty()) {
            check(path, Json.keyed(map));
        } else if (value instanceof Map<?, ?> map && path.equals("postgresql.parameters")) {
            Json.keyed(map).keySet().stream()
                    .filter(key -> isKeyOfParent(path, key))
                    .forEach(key -> unknown(path, key, Set.of()));
        }
    }

    /** These settings have fewer forms than other numbers. */
    private static Optional<String> leaseObjection(Setting setting, Object value) {
        boolean ofLease =
                Set.of("ttl", "short_ttl", "loop_wait", "retry_timeout").contains(setting.key());
        return ofLease && value != null && Words.truncated(value).isEmpty()
                ? Optional.of("is not an integer, allowed: " + setting.type().allowed())
                : Optional.empty();
    }

    /** Keys whose names an operator chooses. */
    private static boolean allowed(
            String path, Map<String, Object> values, String key, Object value) {
        switch (path) {
            case "tags":
                return NearMiss.nearest(key, Declarations.section(path).keySet()).isEmpty()
                        && !(value instanceof Map && isKeyOfParent(path, key));
            case "bootstrap":
                return key.equals(values.get("method")) || isMethod(value);
            case "postgresql":
            case Declarations.DYNAMIC + ".postgresql":
                return isMethod(value)
                        || listed(values.get("create_replica_methods"), key)
                        || listed(values.get("create_replica_method"), key);
            case Declarations.DYNAMIC + ".postgresql.parameters":
                return !isKeyOfParent(path, key);
            default:
                return false;
        }
    }

    private static boolean isMethod(Object value) {
        return value instanceof Map<?, ?> map
                && map.keySet().stream().anyMatch(METHOD_WORDS::contains);
    }

    private static boolean listed(Object methods, String key) {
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
        List<String> inner =
                Declarations.sections().stream()
                        .filter(other -> !other.isEmpty() && parent(other).equals(section))
                        .filter(other -> Declarations.section(other).containsKey(key))
                        .map(other -> other.substring(other.lastIndexOf('.') + 1))
                        .toList();
        return inner.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "; it belongs under "
                                + String.join(" or ", inner)
                                + ", so check its indentation");
    }

    private void unknown(String section, String key, Set<String> known) {
        String path = section.isEmpty() ? key : section + "." + key;
        Optional<String> meant = NearMiss.nearest(key, known);
        if (meant.isEmpty() && key.length() >= 4) {
            List<String> longer = known.stream().filter(word -> word.startsWith(key)).toList();
            meant = longer.size() == 1 ? Optional.of(longer.get(0)) : Optional.empty();
        }
        Optional<String> suggestion = meant.map(word -> ", did you mean " + word + "?");
        String hint = indentationHint(section, key).or(() -> suggestion).orElse("");
        problems.add(
                new Problem(Grade.UNKNOWN, path, path + ": unknown key" + hint, places.of(path)));
    }
}
