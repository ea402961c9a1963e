package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Secrets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.representer.Representer;

/** A document as YAML for people, and what of it nobody may see. */
public final class ConfigText {

    /** Of settings that are not declared: those of plug-ins. */
    private static final Pattern SECRET = Pattern.compile("(?i).*(passw|secret|token).*");

    private ConfigText() {}

    /** In block style, in the order of the document, ending with a line end. */
    public static String yaml(Map<String, Object> document) {
        DumperOptions options = new DumperOptions();
        options.setAllowUnicode(true);
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setWidth(Integer.MAX_VALUE);
        options.setSplitLines(false);
        return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options)
                .dump(document);
    }

    /** The same with sorted keys and without secrets. */
    public static Map<String, Object> shown(Map<String, Object> document) {
        return shownMap("", document);
    }

    /** Each value of such a document with the place that it comes from. */
    public static String withSources(Map<String, Object> document, Places places) {
        Map<String, Object> values = flat(shown(document));
        StringBuilder text = new StringBuilder();
        values.forEach(
                (path, value) ->
                        text.append(yaml(Map.of(path, value)).stripTrailing())
                                .append(value instanceof List ? "\n  # " : "  # ")
                                .append(places.nearest(path))
                                .append('\n'));
        return text.toString();
    }

    /** The values of a document by their dotted paths. A list is one value. */
    public static Map<String, Object> flat(Map<String, Object> document) {
        Map<String, Object> values = new LinkedHashMap<>();
        flatten("", document, values);
        return values;
    }

    private static void flatten(String at, Map<?, ?> from, Map<String, Object> to) {
        from.forEach(
                (key, value) -> {
                    if (value instanceof Map<?, ?> inner) {
                        flatten(at + key + ".", inner, to);
                    } else if (value != null) {
                        to.put(at + key, value);
                    }
                });
    }

    private static Map<String, Object> shownMap(String at, Map<?, ?> map) {
        Map<String, Object> shown = new TreeMap<>();
        Json.keyed(map)
                .forEach(
                        (key, value) ->
                                shown.put(
                                        key,
                                        isSecret(at + key, key) && value != null
                                                ? Secrets.HIDDEN
                                                : shownValue(at + key, value)));
        return shown;
    }

    private static Object shownValue(String path, Object value) {
        if (value instanceof Map<?, ?> map) {
            return shownMap(path + ".", map);
        }
        if (value instanceof List<?> items) {
            List<Object> shown = new ArrayList<>();
            items.forEach(item -> shown.add(shownValue(path, item)));
            return shown;
        }
        return value instanceof String text ? Secrets.masked(text) : value;
    }

    private static boolean isSecret(String path, String key) {
        return Declarations.at(path)
                .map(setting -> setting.type().kind() == Kind.SECRET || key.equals("auth_data"))
                .orElseGet(() -> SECRET.matcher(key).matches() && !path.contains("parameters"));
    }
}
