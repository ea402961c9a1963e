package io.matriarch.cli.client;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that precede the command. */
public final class GlobalOptions {
    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "PATH",
            description =
                    "Configuration file (default: MATRIARCHCTL_CONFIG_FILE, then"
                            + " PATRONICTL_CONFIG_FILE, then matriarch/matriarchctl.yaml or"
                            + " patroni/patronictl.yaml in ~/.config).")
    private Path configFile;

    @Option(
            names = {"-d", "--dcs-url", "--dcs"},
            paramLabel = "URL",
            description =
                    "DCS to use instead of the configured one, as"
                            + " scheme://host:port/namespace (default: DCS_URL).")
    private String dcsUrl;

    @Option(
            names = "--members",
            paramLabel = "HOST:PORT,...",
            description =
                    "REST API addresses of members to read the cluster state from"
                            + " before trying the DCS. With an empty value, only the DCS is read"
                            + " (default: MATRIARCHCTL_MEMBERS, then ctl.members, then the"
                            + " restapi section).")
    private String members;

    @Option(
            names = {"-k", "--insecure"},
            description =
                    "Do not verify the host names in TLS certificates. A configured CA still protects the password.")
    private boolean insecure;

    @Option(names = "--debug", description = "Print a stack trace for errors.")
    private boolean debug;

    @Option(
            names = "--strict-exit",
            negatable = true,
            fallbackValue = "true",
            description =
                    "Exit with 3 if an operation was refused or failed, and with 4 if"
                            + " its result is unknown (default: MATRIARCHCTL_STRICT_EXIT, then"
                            + " PATRONICTL_STRICT_EXIT, then on only if the program is named"
                            + " matriarchctl).")
    private Boolean strictExit;

    public Optional<Path> configFile() {
        return Optional.ofNullable(configFile);
    }

    Optional<String> dcsUrl() {
        return Optional.ofNullable(dcsUrl);
    }

    /** Addresses of members, if the operator says which are to be asked; there may be none. */
    Optional<List<String>> members(Map<String, String> environment) {
        return Optional.ofNullable(members)
                .or(() -> Optional.ofNullable(environment.get("MATRIARCHCTL_MEMBERS")))
                .map(
                        text ->
                                Arrays.stream(text.split("[,\\s]+"))
                                        .filter(each -> !each.isEmpty())
                                        .toList());
    }

    boolean insecure() {
        return insecure;
    }

    public boolean debug() {
        return debug;
    }

    /** The option, else the environment, else what the name of the program says. */
    public boolean strictExit(Surroundings surroundings) {
        if (strictExit != null) {
            return strictExit;
        }
        for (String variable :
                new String[] {"MATRIARCHCTL_STRICT_EXIT", "PATRONICTL_STRICT_EXIT"}) {
            String value = surroundings.environment().get(variable);
            if (value != null && !value.isBlank()) {
                return value.matches("(?i)\\s*(1|on|true|yes)\\s*");
            }
        }
        return surroundings.isStrictByName();
    }
}
