package io.matriarch.cli.generate;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes the contents of {@code --settings} take effect among the defaults of a new cluster. */
public final class NewClusterSettings {
    private NewClusterSettings() {}

    /**
     * @param moved receives the path of each setting that was put under {@code bootstrap.dcs}
     */
    static Map<String, Object> moveDynamic(Map<String, Object> written, Consumer<String> moved) {
        Map<String, Object> settings = written;
        for (String path : Declarations.dynamicOnly()) {
            Optional<Object> value = valueAt(written, path);
            if (value.isPresent() && valueAt(written, DynamicSettings.PREFIX + path).isEmpty()) {
                settings = DynamicConfig.patch(settings, nested(path, null));
                settings =
                        DynamicConfig.patch(
                                settings, nested(DynamicSettings.PREFIX + path, value.get()));
                moved.accept(path);
            }
        }
        return settings;
    }

    public static Map<String, Object> of(Map<String, Object> written, Consumer<String> notes) {
        Map<String, Object> settings =
                moveDynamic(
                        written,
                        path ->
                                notes.accept(
                                        path
                                                + " is a dynamic setting, so it was put under bootstrap.dcs"));
        if (valueAt(settings, "bootstrap.initdb").orElse(null) instanceof List<?> options) {
            List<Object> all = new ArrayList<>(options);
            boolean otherEncoding =
                    options.stream()
                            .anyMatch(
                                    own ->
                                            name(own).equals("encoding")
                                                    && !own.toString()
                                                            .matches("(?i).*(utf|unicode).*"));
            ClusterDefaults.INITDB.stream()
                    // Only this locale works with every encoding.
                    .map(
                            usual ->
                                    otherEncoding && name(usual).equals("locale")
                                            ? Map.of("locale", "C")
                                            : usual)
                    .filter(usual -> options.stream().noneMatch(own -> replaces(own, usual)))
                    .forEach(all::add);
            settings = DynamicConfig.patch(settings, nested("bootstrap.initdb", all));
        }
        return settings;
    }

    /** A locale such as {@code de_DE.ISO-8859-1} determines the encoding. */
    private static boolean replaces(Object own, Object usual) {
        return name(own).replaceFirst("^no-", "").equals(name(usual))
                || name(usual).startsWith(name(own) + "-")
                || name(usual).equals("encoding")
                        && name(own).matches("locale|lc-ctype")
                        && own.toString().matches("(?i)(?!.*utf).*_.*");
    }

    private static String name(Object option) {
        return option instanceof Map<?, ?> map && map.size() == 1
                ? String.valueOf(map.keySet().iterator().next())
                : String.valueOf(option).split("=", 2)[0];
    }

    static Optional<Object> valueAt(Map<String, Object> document, String path) {
        Object value = document;
        for (String key : path.split("\\.")) {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return Optional.ofNullable(value);
    }

    static Map<String, Object> nested(String path, Object value) {
        String[] parts = path.split("\\.", 2);
        return Collections.singletonMap(
                parts[0], parts.length == 1 ? value : nested(parts[1], value));
    }
}
