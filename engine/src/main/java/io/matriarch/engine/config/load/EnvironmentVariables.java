package io.matriarch.engine.config.load;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting.Rule;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.config.value.YamlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Variables as a document that is merged over the file. {@code PATRONI_*} names are those of the
 * peer; {@code MATRIARCH_*} are synonyms and win; {@code MATRIARCH_CFG__a__b} sets any key to a
 * YAML value. Empty variables count as unset.
 */
final class EnvironmentVariables {
    /** Sections whose settings have variables, by the beginning of their names. */
    private static final Map<String, String> SECTIONS =
            Map.of(
                    "restapi", "RESTAPI_",
                    "restapi.authentication", "RESTAPI_",
                    "ctl", "CTL_",
                    "ctl.authentication", "CTL_",
                    "log", "LOG_",
                    "postgresql.bin_name", "POSTGRESQL_BIN_",
                    "postgresql.authentication.superuser", "SUPERUSER_",
                    "postgresql.authentication.replication", "REPLICATION_",
                    "postgresql.authentication.rewind", "REWIND_");

    private static final Pattern ADDRESS =
            Pattern.compile(
                    "[\\w.:/%-]+|(\\w+://)?\\[[0-9a-fA-F.]*:[0-9a-fA-F.]*:[\\w.:%-]*](:[0-9]+)?");
    private static final Pattern OF_STORE = Pattern.compile("([A-Z0-9]+)_([A-Z0-9_]+)");
    private static final Pattern NUMERIC = Pattern.compile(" *[-+]?[0-9][\\w.:+-]*\\s*");
    private static final String ANY_KEY = "MATRIARCH_CFG__";

    /** Made when the first variable is there: the command-line tool mostly has none. */
    private static final class Known {
        static final Map<String, String> PATHS = paths();
    }

    private final Set<String> sections;
    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Map<String, String> places = new HashMap<>();

    private final List<String> warnings = new ArrayList<>();

    private EnvironmentVariables(Set<String> sections) {
        this.sections = sections;
    }

    /** A document, and the variable that each of its keys came from. */
    record Document(
            Map<String, Object> values, Map<String, String> places, List<String> warnings) {}

    /**
     * @param sections the words that {@code PATRONI_WORD_SUFFIX} may name, in lower case
     */
    static Document read(Map<String, String> environment, Set<String> sections) {
        EnvironmentVariables variables = new EnvironmentVariables(sections);
        Map<String, String> sorted = new TreeMap<>(environment);
        for (String prefix : List.of("PATRONI_", "MATRIARCH_")) {
            sorted.forEach(
                    (name, text) -> {
                        if (name.startsWith(prefix) && !text.isEmpty()) {
                            variables.take(name, name.substring(prefix.length()), text);
                        }
                    });
        }
        return new Document(variables.values, variables.places, variables.warnings);
    }

    private void take(String variable, String name, String text) {
        String path = Known.PATHS.get(name);
        if (variable.startsWith(ANY_KEY)) {
            String any = variable.substring(ANY_KEY.length()).replace("__", ".");
            put(variable, any, YamlText.parse(variable, text).value());
        } else if (path != null) {
            Kind kind = Declarations.at(path).orElseThrow().type().kind();
            set(variable, path, text, kind);
        } else {
            ofStore(variable, name, text);
        }
    }

    private void ofStore(String variable, String name, String text) {
        Matcher matcher = OF_STORE.matcher(name);
        if (!matcher.matches()) {
            return;
        }
        String section = matcher.group(1).toLowerCase(Locale.ROOT);
        String key = matcher.group(2).toLowerCase(Locale.ROOT);
        if (sections.contains(section)) {
            kind(section, key).ifPresent(kind -> set(variable, section + "." + key, text, kind));
        }
    }

    /**
     * An invalid number or boolean is ignored, as in Patroni. It need not come from the operator:
     * for a service named patroni-etcd, Kubernetes sets PATRONI_ETCD_PORT to a URL in every pod.
     */
    private void set(String variable, String path, String text, Kind kind) {
        Optional<?> value =
                switch (kind) {
                    case INTEGER -> integer(variable, text);
                    case BOOLEAN -> Words.flag(text);
                    default -> Optional.of(converted(variable, text, kind));
                };
        if (value.isPresent()) {
            put(variable, path, value.get());
        } else {
            warnings.add(
                    "environment variable %s is ignored because it is not %s; correct it"
                            .formatted(
                                    variable,
                                    kind == Kind.INTEGER ? "a whole number" : "a boolean"));
        }
    }

    private static Optional<?> integer(String variable, String text) {
        if (!NUMERIC.matcher(text).matches()) {
            return Optional.empty();
        }
        Object value = YamlText.parse(variable, text).value();
        return value instanceof Integer ? Optional.of(value) : Words.rounded(value);
    }

    /** A plug-in's settings are not declared; most have the name of one that other stores have. */
    private static Optional<Kind> kind(String section, String key) {
        if (key.equals("host")) {
            return Optional.of(Kind.TEXT); // brackets are part of an IPv6 address there
        }
        return Stream.concat(Stream.of(section, "citus"), Declarations.stores().stream())
                .flatMap(store -> Declarations.at(store + "." + key).stream())
                .map(setting -> setting.type().kind())
                .findFirst();
    }

    @SuppressWarnings("unchecked")
    private void put(String variable, String path, Object value) {
        String[] keys = path.split("\\.");
        Map<String, Object> map = values;
        for (int i = 0; i < keys.length - 1; i++) {
            Object inner = map.get(keys[i]);
            if (!(inner instanceof Map)) {
                inner = new LinkedHashMap<String, Object>();
                map.put(keys[i], inner);
            }
            map = (Map<String, Object>) inner;
        }
        // Old names (PATRONI_LOGLEVEL) sort before the new ones, so that the new ones win.
        map.put(keys[keys.length - 1], value);
        places.put(path, "environment variable " + variable);
    }

    /** Addresses separated by commas, with an IPv6 address among them. YAML cannot read these. */
    private static boolean isIpv6List(String text) {
        List<String> items = Words.split(text);
        return items.stream().allMatch(item -> ADDRESS.matcher(item).matches())
                && items.stream().anyMatch(item -> item.indexOf(':') < item.lastIndexOf(':'));
    }

    private static Object converted(String variable, String text, Kind kind) {
        switch (kind) {
            case NUMBER:
                return GucNumber.real(text, "").orElseThrow(() -> wrong(variable, "a number"));
            case LINES:
            case TEXTS:
            case LIST:
                if (isIpv6List(text)) {
                    return Words.split(text);
                }
                boolean isList = text.matches("(?s)\\s*(\\[|- ).*");
                String list = isList ? text : "[" + text + "]";
                return wanted(variable, YamlText.parse(variable, list).value(), List.class);
            case MAPPING:
                String map = text.matches("(?s)\\s*\\{.*") ? text : "{" + text + "}";
                return wanted(variable, YamlText.parse(variable, map).value(), Map.class);
            case FORMAT:
                return text.matches("(?s).*%\\(\\w+\\).*")
                        ? text
                        : converted(variable, text, Kind.LIST);
            default:
                return text;
        }
    }

    private static Object wanted(String variable, Object value, Class<?> type) {
        if (type.isInstance(value)) {
            return value;
        }
        throw wrong(variable, type == List.class ? "a list" : "a mapping");
    }

    private static ConfigException wrong(String variable, String wanted) {
        return new ConfigException(
                "environment variable " + variable + " must be " + wanted + "; correct it");
    }

    static Map<String, String> paths() {
        Map<String, String> paths = new HashMap<>();
        Declarations.section("").values().stream()
                .filter(setting -> !setting.type().isSection())
                .forEach(setting -> add(paths, "", "", setting.key()));
        SECTIONS.forEach(
                (section, prefix) ->
                        Declarations.section(section).values().stream()
                                .filter(setting -> !setting.type().isSection())
                                .forEach(
                                        setting ->
                                                add(paths, prefix, section + ".", setting.key())));
        Stream.concat(Declarations.keys("postgresql", Rule.LOCAL).stream(), Stream.of("bin_dir"))
                .filter(key -> !key.equals("authentication"))
                .forEach(key -> add(paths, "POSTGRESQL_", "postgresql.", key));
        paths.put("LOGLEVEL", "log.level");
        paths.put("LOGFORMAT", "log.format");
        paths.put("LOG_DATEFMT", "log.dateformat");
        return paths;
    }

    private static void add(Map<String, String> paths, String prefix, String section, String key) {
        paths.put(prefix + key.toUpperCase(Locale.ROOT), section + key);
    }
}
