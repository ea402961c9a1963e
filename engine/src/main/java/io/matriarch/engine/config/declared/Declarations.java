package io.matriarch.engine.config.declared;

import io.matriarch.engine.config.declared.Setting.Effect;
import io.matriarch.engine.config.declared.Setting.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * All settings by section. A section's name is a dotted path, and the top level is the empty
 * string. A table is parsed on first use, because {@code matriarchctl} needs few of them.
 */
public final class Declarations {
    /** Where the dynamic configuration is declared. In a member's file, it is the initial one. */
    public static final String DYNAMIC = "bootstrap.dcs";

    private static final Map<String, String> TABLES = tables();
    private static final Map<String, Map<String, Setting>> PARSED = new ConcurrentHashMap<>();

    private Declarations() {}

    private static Map<String, String> tables() {
        Map<String, String> tables = new LinkedHashMap<>();
        MemberTables.addTo(tables);
        PostgresTables.addTo(tables, "postgresql");
        DynamicTables.addTo(tables, DYNAMIC);
        PostgresTables.addTo(tables, DYNAMIC + ".postgresql");
        StoreTables.addTo(tables);
        return tables;
    }

    /** Dotted paths of all sections, in the order of a file. */
    public static Set<String> sections() {
        return Collections.unmodifiableSet(TABLES.keySet());
    }

    /** The settings of a section by their keys, in the order of a file; none if it is unknown. */
    public static Map<String, Setting> section(String path) {
        return TABLES.containsKey(path)
                ? PARSED.computeIfAbsent(path, Declarations::parse)
                : Map.of();
    }

    private static Map<String, Setting> parse(String path) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        for (Setting setting : TABLES.get(path).lines().map(Setting::parse).toList()) {
            if (settings.put(setting.key(), setting) != null) {
                throw new IllegalStateException(setting.key() + " is declared twice");
            }
        }
        return Collections.unmodifiableMap(settings);
    }

    /** The setting at a dotted path. */
    public static Optional<Setting> at(String path) {
        int dot = path.lastIndexOf('.');
        return Optional.ofNullable(
                section(path.substring(0, Math.max(0, dot))).get(path.substring(dot + 1)));
    }

    /** The keys of the settings in a section that have this rule. */
    public static List<String> keys(String section, Rule rule) {
        return section(section).values().stream()
                .filter(setting -> setting.has(rule))
                .map(Setting::key)
                .toList();
    }

    /** The dotted paths of the dynamic settings that a member ignores in its own file. */
    public static List<String> dynamicOnly() {
        List<String> paths = new ArrayList<>(section(DYNAMIC).keySet());
        paths.removeAll(section("").keySet());
        keys("postgresql", Rule.DYNAMIC).forEach(key -> paths.add("postgresql." + key));
        section(DYNAMIC + ".postgresql.parameters")
                .keySet()
                .forEach(name -> paths.add("postgresql.parameters." + name));
        return paths;
    }

    /** Names of the DCS sections that Patroni knows, sorted. */
    public static List<String> stores() {
        return section("").values().stream()
                .filter(setting -> setting.type().kind() == Type.Kind.STORE)
                .map(Setting::key)
                .toList();
    }

    /** Whether a change at this path of a member's file needs a restart of the daemon. */
    public static boolean needsDaemonRestart(String path) {
        return at(owner(path)).filter(setting -> setting.effect() == Effect.RESTART).isPresent();
    }

    /** The PostgreSQL parameter that changes with the value at this path of a member's file. */
    public static Optional<String> parameter(String path) {
        String owner = owner(path);
        return at(owner)
                .flatMap(setting -> setting.argument(Rule.SETS))
                .map(name -> name.equals("*") ? path.substring(owner.length()) : name)
                .map(name -> name.replaceFirst("^\\.", ""))
                .filter(name -> !name.isEmpty());
    }

    /** The outermost part of a path that has an effect of its own, which covers all below it. */
    private static String owner(String path) {
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            String outer = path.substring(0, dot);
            if (at(outer).filter(setting -> setting.effect() == Effect.EACH).isEmpty()) {
                return outer;
            }
        }
        return path;
    }
}
