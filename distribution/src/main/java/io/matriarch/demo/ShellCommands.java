package io.matriarch.demo;

import io.matriarch.lab.Inherited;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Command lines that the user can paste into another terminal. */
final class ShellCommands {
    private ShellCommands() {}

    /**
     * The command that lists the demo's members. Variables such as {@code PATRONI_SCOPE} override
     * the configuration file and can name a real cluster, so the command removes those that are
     * set.
     */
    static String list(Path matriarchctl, Path config, Map<String, String> environment) {
        Map<String, String> harmless = new HashMap<>(environment);
        Inherited.removeFrom(harmless);
        String unset =
                environment.keySet().stream()
                        .filter(name -> !harmless.containsKey(name))
                        .sorted()
                        .map(name -> "-u " + quoted(name) + " ")
                        .collect(Collectors.joining());
        return (unset.isEmpty() ? "" : "env " + unset)
                + quoted(matriarchctl.toString())
                + " -c "
                + quoted(config.toString())
                + " list";
    }

    private static String quoted(String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
