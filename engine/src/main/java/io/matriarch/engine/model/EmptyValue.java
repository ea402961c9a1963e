package io.matriarch.engine.model;

import java.util.Collection;
import java.util.Map;

/**
 * The values that mean "not set" for a section, a list, a command or a slot. Patroni tests these
 * settings for truth in Python, so templates and API clients write any of them.
 */
public final class EmptyValue {
    private EmptyValue() {}

    /** Whether the value is null, false, zero, or an empty string, list or mapping. */
    public static boolean is(Object value) {
        return value == null
                || Boolean.FALSE.equals(value)
                || "".equals(value)
                || value instanceof Number number && number.doubleValue() == 0
                || value instanceof Collection<?> items && items.isEmpty()
                || value instanceof Map<?, ?> map && map.isEmpty();
    }
}
