package io.matriarch.cli.apply;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The place of one value in the dynamic configuration. It is not dotted text, because the name of a
 * parameter can have a dot. Paths compare without case, as parameters do in PostgreSQL.
 */
record SettingPath(List<String> keys) implements Comparable<SettingPath> {
    SettingPath child(String key) {
        return new SettingPath(Stream.concat(keys.stream(), Stream.of(key)).toList());
    }

    String section() {
        return keys.get(0);
    }

    /** The attributes of a slot belong together, and a slot without any is a physical one. */
    boolean isSlot() {
        return keys.size() == 2 && section().matches("(permanent_(replication_)?)?slots");
    }

    boolean isAccessRules() {
        return text().matches("postgresql\\.pg_(hba|ident)\\w*");
    }

    /** The name of the PostgreSQL parameter at this place, in lower case. */
    Optional<String> parameter() {
        return keys.size() == 3 && text().startsWith("postgresql.parameters")
                ? Optional.of(keys.get(2).toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    /** A patch that sets this value, or removes it with null. */
    Map<String, Object> patch(Object value) {
        SettingPath rest = new SettingPath(keys.subList(1, keys.size()));
        return Collections.singletonMap(section(), keys.size() == 1 ? value : rest.patch(value));
    }

    String text() {
        return String.join(".", keys);
    }

    @Override
    public int compareTo(SettingPath other) {
        return text().compareToIgnoreCase(other.text());
    }
}
