package io.matriarch.engine.config.load;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.LogConfig;
import io.matriarch.engine.config.LogFormat;
import io.matriarch.engine.config.schema.YamlSection;
import io.matriarch.engine.config.value.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the section {@code log}. */
final class LogSection {
    /** Python's logging also accepts a level as a number. */
    private static final Map<Object, String> NUMBERED_LEVELS =
            Map.of(10, "DEBUG", 20, "INFO", 30, "WARNING", 40, "ERROR", 50, "CRITICAL");

    private LogSection() {}

    static LogConfig read(YamlSection section, List<String> warnings) {
        Map<String, String> loggers = new LinkedHashMap<>();
        YamlSection levels = section.section("loggers");
        levels.values().keySet().forEach(name -> loggers.put(name, level(levels, name)));
        return new LogConfig(
                level(section, "level"),
                loggers,
                section.text("dir"),
                section.integer("file_size"),
                (int) section.integer("file_num"),
                number(section, "mode"),
                number(section, "max_queue_size"),
                section.allowed("deduplicate_heartbeat_logs")
                        .flatMap(Words::flag)
                        .filter(deduplicate -> !deduplicate)
                        .isPresent(),
                look(section, warnings));
    }

    private static OptionalInt number(YamlSection section, String key) {
        return section.allowed(key)
                .flatMap(Words::rounded)
                .map(number -> OptionalInt.of((int) Math.min(Integer.MAX_VALUE, number)))
                .orElse(OptionalInt.empty());
    }

    private static LogConfig.Look look(YamlSection section, List<String> warnings) {
        boolean json = section.word("type").equals("json");
        Optional<Object> format = section.allowed("format");
        if (!json && format.filter(List.class::isInstance).isPresent()) {
            warnings.add(
                    section.told(
                            "format",
                            " is a list, which requires log.type json; using the default format"));
            format = Optional.empty();
        }
        return new LogConfig.Look(
                json,
                format.map(LogFormat::parse).orElseGet(LogFormat::usual),
                section.allowed("dateformat").map(Object::toString).filter(text -> !text.isEmpty()),
                section.allowed("static_fields")
                        .map(fields -> Json.keyed((Map<?, ?>) fields))
                        .orElse(Map.of()),
                section.allowed("traceback_level")
                        .filter(level -> level.toString().equalsIgnoreCase("DEBUG"))
                        .isPresent());
    }

    private static String level(YamlSection section, String key) {
        Optional<String> numbered = section.value(key).map(NUMBERED_LEVELS::get);
        if (numbered.isPresent()) {
            return numbered.get();
        }
        String level = section.wordOf("log.level", key).toUpperCase(Locale.ROOT);
        return switch (level) {
            case "WARN" -> "WARNING";
            case "FATAL" -> "CRITICAL";
            default -> level;
        };
    }
}
