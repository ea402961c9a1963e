package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The settings of Patroni's systemd unit that Matriarch needs too, such as its environment. */
public final class FormerUnit {
    public static final FormerUnit NONE = new FormerUnit(List.of());

    /** How the daemon is run and supervised. A JVM cannot run with MemoryDenyWriteExecute. */
    private static final Pattern REPLACED =
            Pattern.compile(
                    String.join(
                            "|",
                            "Description|Documentation|SyslogIdentifier|Type|NotifyAccess|PIDFile|User",
                            "Exec(Start|Reload|Stop)|Kill.*|Timeout.*|Restart.*|StartLimit.*|Watchdog.*",
                            "OOMPolicy|MemoryDenyWriteExecute"));

    private static final Pattern UNIT_NAME = Pattern.compile("%[fiIjJnNpP]");

    private record Setting(String section, String key, String value) {
        /**
         * A setting about the new unit, such as the manual's guard, would keep it from starting.
         */
        boolean isKept() {
            return !REPLACED.matcher(key).matches() && !value.endsWith("/matriarch.service");
        }
    }

    private final List<Setting> settings;

    private FormerUnit(List<Setting> settings) {
        this.settings = settings;
    }

    /** Reads a unit file, or the output of {@code systemctl cat}, which includes the drop-ins. */
    public static FormerUnit read(Path file) {
        List<Setting> settings;
        try {
            settings = parse(EncodedText.readLimited(file));
        } catch (IOException e) {
            throw new CtlError(
                    "Could not read the unit \"%s\": %s".formatted(file, ErrorText.of(e)), e);
        }
        if (settings.stream().noneMatch(it -> it.section().equals("[Service]"))) {
            throw new CtlError(
                    "\"%s\" has no [Service] section; it needs the output of \"systemctl cat patroni\""
                            .formatted(file));
        }
        return new FormerUnit(settings);
    }

    private static List<Setting> parse(String text) {
        String joined =
                text.lines()
                        .map(String::strip)
                        .filter(line -> !line.startsWith("#") && !line.startsWith(";"))
                        .collect(Collectors.joining("\n"))
                        .replace("\\\n", " ");
        List<Setting> settings = new ArrayList<>();
        String section = "";
        for (String line : joined.lines().toList()) {
            String[] parts = line.split("=", 2);
            if (line.startsWith("[")) {
                section = line;
            } else if (parts.length == 2) {
                settings.add(new Setting(section, parts[0].strip(), parts[1].strip()));
            }
        }
        return settings;
    }

    Optional<String> user() {
        return settings.stream()
                .filter(it -> it.key().equals("User"))
                .reduce((earlier, later) -> later)
                .map(FormerUnit::value);
    }

    /** The lines to keep of this section; empty if there are none. */
    String paragraph(String section) {
        String lines =
                settings.stream()
                        .filter(it -> it.section().equals(section) && it.isKept())
                        .map(it -> it.key() + "=" + value(it) + "\n")
                        .collect(Collectors.joining());
        return lines.isEmpty() ? "" : "# From the former unit.\n" + lines + "\n";
    }

    private static String value(Setting setting) {
        Matcher specifier = UNIT_NAME.matcher(setting.value().replace("%%", ""));
        if (specifier.find()) {
            throw new CtlError(
                    "%s in the former unit contains %s, which depends on the unit's name; replace it with its value"
                            .formatted(setting.key(), specifier.group()));
        }
        return setting.value();
    }
}
