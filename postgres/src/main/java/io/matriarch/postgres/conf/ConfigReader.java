package io.matriarch.postgres.conf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a configuration file of PostgreSQL without a server. */
public final class ConfigReader {
    private static final Pattern SETTING =
            Pattern.compile(
                    "(?dm)^[ \\t]*+([\\w.$]++)[ \\t=]*+(?:'((?:[^'\\\\\\n]++|\\\\.|'')*+)'|([^\\s#']+))");

    private ConfigReader() {}

    /**
     * The settings of the file and its includes, by their names in lower case. The locations of the
     * server's own files are left out. A missing file has no settings.
     */
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        Matcher line = SETTING.matcher(Files.exists(file) ? new ForeignConfig(file).text() : "");
        while (line.find()) {
            values.put(
                    line.group(1).toLowerCase(Locale.ROOT),
                    line.group(2) == null ? line.group(3) : ConfigLine.unescape(line.group(2)));
        }
        return values;
    }
}
