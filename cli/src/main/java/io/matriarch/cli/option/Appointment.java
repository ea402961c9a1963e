package io.matriarch.cli.option;

import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that puts an operation off. */
public final class Appointment {
    @Option(
            names = "--scheduled",
            paramLabel = "TIME",
            description =
                    "When to do it: an ISO 8601 timestamp, or now. The default time"
                            + " zone is the local one.")
    private String scheduled;

    /** As the operator typed it. */
    public Optional<String> text() {
        return Optional.ofNullable(scheduled);
    }
}
