package io.matriarch.engine.config.load;

import io.matriarch.engine.config.schema.YamlSection;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Tags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** From the tags as written to the tags as published. */
final class TagRules {
    private static final List<String> FLAGS =
            List.of("clonefrom", "nofailover", "noloadbalance", "nosync", "nostream");
    private static final List<String> PRIORITIES = List.of("failover_priority", "sync_priority");

    private TagRules() {}

    /**
     * The well-known flags are published only if they are set, or if the priority that says the
     * same thing is there too; everything else is published as it is.
     */
    static Tags published(YamlSection section, List<String> warnings) {
        Map<String, Object> written = new TreeMap<>();
        section.values()
                .forEach(
                        (name, value) -> {
                            if (value != null) {
                                written.put(name, meant(section, name, value, warnings));
                            }
                        });
        Map<String, Object> tags = new TreeMap<>();
        written.forEach(
                (name, value) -> {
                    if (!FLAGS.contains(name) || keeps(name, value, written)) {
                        tags.put(name, value);
                    }
                });
        conflict(written, "nofailover", "failover_priority", warnings);
        conflict(written, "nosync", "sync_priority", warnings);
        return new Tags(tags);
    }

    /**
     * To members of the peer any text of a flag is yes, {@code "off"} too. So that all judge alike,
     * a boolean is published where a word for one was written.
     */
    private static Object meant(
            YamlSection section, String name, Object value, List<String> warnings) {
        if (PRIORITIES.contains(name) && Words.integer(value).isEmpty()) {
            warnings.add(
                    told(
                            section,
                            name,
                            value,
                            " is not an integer and is treated as 1; correct it"));
        }
        if (!FLAGS.contains(name) || !(value instanceof String text) || text.isEmpty()) {
            return value;
        }
        Optional<Boolean> flag = Words.flag(text);
        if (flag.isEmpty()) {
            warnings.add(
                    told(
                            section,
                            name,
                            value,
                            " is not a boolean and is treated as on; write on or off"));
        } else if (!flag.get()) {
            warnings.add(
                    told(
                            section,
                            name,
                            value,
                            " is a string and is treated as off; write it without quotes, because Patroni treats any string as on"));
        }
        return flag.orElse(true);
    }

    private static String told(YamlSection section, String name, Object value, String what) {
        return section.told(name, ": '" + value + "'" + what);
    }

    private static boolean keeps(String name, Object value, Map<String, Object> written) {
        return isSet(value)
                || name.equals("nofailover") && written.get("failover_priority") != null
                || name.equals("nosync") && written.get("sync_priority") != null;
    }

    private static boolean isSet(Object value) {
        return value instanceof Number number
                ? number.doubleValue() != 0
                : !Boolean.FALSE.equals(value) && !value.toString().isEmpty();
    }

    private static void conflict(
            Map<String, Object> written, String flag, String priority, List<String> warnings) {
        Object excluded = written.get(flag);
        Object rank = written.get(priority);
        if (excluded == null || rank == null) {
            return;
        }
        boolean wanted = Words.integer(rank).orElse(1L) > 0;
        if (isSet(excluded) == wanted) {
            warnings.add(
                    "Conflicting configuration between "
                            + (flag + ": " + Words.text(excluded))
                            + (" and " + priority + ": " + Words.text(rank))
                            + (". Defaulting to " + flag + ": " + Words.text(excluded)));
        }
    }
}
