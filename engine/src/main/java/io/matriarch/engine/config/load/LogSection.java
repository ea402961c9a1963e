package io.matriarch.engine.config.load;

import io.matriarch.engine.config.LogConfig;
import io.matriarch.engine.config.LogFormat;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.schema.ConfigSection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;

/** Reads the section {@code log}. */
final class LogSection {
    /** Python's logging also accepts a level as a number. */
    private static final Map<Object, String> NUMBERED_LEVELS =
            Map.of(10, "DEBUG", 20, "INFO", 30, "WARNING", 40, "ERROR", 50, "CRITICAL");

    private LogSection() {}

    static LogConfig read(ConfigSection section) {
        Map<String, String> loggers = new LinkedHashMap<>();
        ConfigSection levels = section.section("loggers");
        levels.values().keySet().forEach(name -> loggers.put(name, level(levels, name)));
        return new LogConfig(
                level(section, "level"),
                loggers,
                section.text("dir"),
                section.integer("file_size"),
                (int) section.integer("file_num"),
                number(section, "mode"),
                number(section, "max_queue_size"),
                !section.flag("deduplicate_heartbeat_logs"),
                look(section));
    }

    private static OptionalInt number(ConfigSection section, String key) {
        return section.optional(key, Long.class)
                .map(number -> OptionalInt.of((int) Math.min(Integer.MAX_VALUE, number)))
                .orElse(OptionalInt.empty());
    }

    private static LogConfig.Look look(ConfigSection section) {
        boolean json = section.word("type").equals("json");
        LogFormat format = section.value("format", LogFormat.class);
        if (!json
                && section.values().get("format") instanceof List
                && section.parsed("format").usable()) {
            section.warnAbout(
                    "format", " is a list, which requires log.type json; using the default format");
            format = LogFormat.usual();
        }
        return new LogConfig.Look(
                json,
                format,
                section.text("dateformat"),
                section.section("static_fields").values(),
                section.word("traceback_level").equals("debug"));
    }

    private static String level(ConfigSection section, String key) {
        if (section.has(key) && NUMBERED_LEVELS.containsKey(section.values().get(key))) {
            return NUMBERED_LEVELS.get(section.values().get(key));
        }
        Setting setting = Declarations.at("log.level").orElseThrow();
        String level = section.word(key, setting, setting.defaultValue()).toUpperCase(Locale.ROOT);
        return switch (level) {
            case "WARN" -> "WARNING";
            case "FATAL" -> "CRITICAL";
            default -> level;
        };
    }
}
