package io.matriarch.cli.terminal;

import io.matriarch.engine.config.value.YamlLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.representer.Representer;

/** YAML as the tool prints and reads it: keys sorted, YAML 1.1 scalars, unicode as it is. */
public final class YamlText {
    private static final int WIDTH = 200;

    private YamlText() {}

    /** Block style, ending with a line end. */
    public static String block(Object value) {
        return block(value, List.of());
    }

    /** Block style, in which each mapping begins with these keys, in this order. */
    public static String block(Object value, List<String> firstKeys) {
        DumperOptions options = options();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setWidth(WIDTH);
        Comparator<String> order =
                Comparator.comparingInt(
                        key -> firstKeys.contains(key) ? firstKeys.indexOf(key) : firstKeys.size());
        return dump(sorted(value, order.thenComparing(Comparator.naturalOrder())), options);
    }

    /** One line, without a line end: a fold inside it would break a row of a table. */
    public static String flow(Object value) {
        DumperOptions options = options();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.FLOW);
        options.setWidth(Integer.MAX_VALUE);
        options.setSplitLines(false);
        return dump(sorted(value, Comparator.naturalOrder()), options).strip();
    }

    /**
     * @return scalars, lists and maps; null for an empty document
     * @throws YAMLException if the text is not YAML
     * @throws IllegalArgumentException if it exceeds a limit of {@link YamlLimits}
     */
    public static Object parse(String text) {
        YamlLimits.check(text);
        return YamlLimits.loader(YamlLimits.options()).load(text);
    }

    /**
     * @param source for the message: a file name, or what the text is
     * @throws CtlError if the text is no YAML or no mapping
     */
    public static Map<String, Object> parseMapping(String text, String source) {
        Object value;
        try {
            value = parse(text);
        } catch (YAMLException e) {
            throw new CtlError(source + " is not valid YAML: " + oneLine(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new CtlError(source + " could not be read: " + e.getMessage(), e);
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw new CtlError(source + " must be a YAML mapping");
        }
        return textKeys(map);
    }

    public static String oneLine(String message) {
        return String.valueOf(message).strip().replaceAll("\\s*\\R\\s*", ", ");
    }

    private static DumperOptions options() {
        DumperOptions options = new DumperOptions();
        options.setAllowUnicode(true);
        return options;
    }

    private static String dump(Object value, DumperOptions options) {
        return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options)
                .dump(value);
    }

    /** A copy with sorted keys; copies also keep the dumper from printing anchors. */
    private static Object sorted(Object value, Comparator<String> order) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> copy = new TreeMap<>(order);
            map.forEach((key, item) -> copy.put(String.valueOf(key), sorted(item, order)));
            return copy;
        }
        if (value instanceof List<?> list) {
            return list.stream()
                    .map(item -> sorted(item, order))
                    .collect(java.util.stream.Collectors.toList());
        }
        return value;
    }

    private static Map<String, Object> textKeys(Map<?, ?> map) {
        Map<String, Object> copy = new java.util.LinkedHashMap<>();
        map.forEach((key, item) -> copy.put(String.valueOf(key), withTextKeys(item)));
        return copy;
    }

    private static Object withTextKeys(Object value) {
        if (value instanceof Map<?, ?> map) {
            return textKeys(map);
        }
        if (value instanceof List<?> list) {
            List<Object> copy = new java.util.ArrayList<>();
            list.forEach(item -> copy.add(withTextKeys(item)));
            return copy;
        }
        return value;
    }
}
