package io.matriarch.engine.config.load;

import io.matriarch.engine.config.schema.ConfigSection;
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
    static Tags published(ConfigSection section) {
        Map<String, Object> written = new TreeMap<>();
        section.values()
                .forEach(
                        (name, value) -> {
                            if (value != null) {
                                written.put(name, meant(section, name, value));
                            }
                        });
        Map<String, Object> tags = new TreeMap<>();
        written.forEach(
                (name, value) -> {
                    if (!FLAGS.contains(name) || keeps(name, value, written)) {
                        tags.put(name, value);
                    }
                });
        conflict(written, "nofailover", "failover_priority", section);
        conflict(written, "nosync", "sync_priority", section);
        return new Tags(tags);
    }

    /**
     * To members of the peer any text of a flag is yes, {@code "off"} too. So that all judge alike,
     * a boolean is published where a word for one was written.
     */
    private static Object meant(ConfigSection section, String name, Object value) {
        if (PRIORITIES.contains(name) && Words.integer(value).isEmpty()) {
            warn(section, name, " is not an integer and is treated as 1; correct it");
        }
        if (!FLAGS.contains(name) || !(value instanceof String text) || text.isEmpty()) {
            return value;
        }
        Optional<Boolean> flag = Words.flag(text);
        if (flag.isEmpty()) {
            warn(section, name, " is not a boolean and is treated as on; write on or off");
        } else if (!flag.get()) {
            warn(
                    section,
                    name,
                    " is a string and is treated as off; write it without quotes, because Patroni treats any string as on");
        }
        return flag.orElse(true);
    }

    private static void warn(ConfigSection section, String name, String text) {
        section.warnAbout(name, ": '" + section.values().get(name) + "'" + text);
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
            Map<String, Object> written, String flag, String priority, ConfigSection section) {
        Object excluded = written.get(flag);
        Object rank = written.get(priority);
        if (excluded == null || rank == null) {
            return;
        }
        boolean wanted = Words.integer(rank).orElse(1L) > 0;
        if (isSet(excluded) == wanted) {
            section.warn(
                    "Conflicting configuration between "
                            + (flag + ": " + Words.text(excluded))
                            + (" and " + priority + ": " + Words.text(rank))
                            + (". Defaulting to " + flag + ": " + Words.text(excluded)));
        }
    }
}
