package io.matriarch.engine.config.load;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.config.schema.ConfigSection;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Reads the section {@code restore}. */
final class RestoreSection {
    private RestoreSection() {}

    static Optional<RestoreConfig> read(ConfigSection section) {
        if (section.values().isEmpty()) {
            return Optional.empty();
        }
        if (section.text("tool").isEmpty()) {
            throw section.refused("tool", " is missing; set it to pgbackrest, barman or command");
        }
        String word = section.word("tool");
        RestoreConfig.Tool tool = RestoreConfig.Tool.valueOf(word.toUpperCase(Locale.ROOT));
        Optional<String> command = section.text("command").filter(text -> !text.isBlank());
        if (tool == RestoreConfig.Tool.COMMAND && command.isEmpty()) {
            throw section.refused(
                    "command", " is missing; set it to the command that restores a base backup");
        }
        return Optional.of(
                new RestoreConfig(
                        tool,
                        command.orElse(word),
                        section.text("name"),
                        section.list("options"),
                        section.text("restore_command"),
                        time(section, "backup_max_age"),
                        time(section, "backup_retention"),
                        time(section, "test_interval")));
    }

    /** Empty for 0. */
    private static Optional<Duration> time(ConfigSection section, String key) {
        return Optional.of(Duration.ofSeconds(section.integer(key))).filter(time -> !time.isZero());
    }
}
