package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.TemporaryFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Has {@code postgres -C} check parameter values. They may contain secrets, so they are passed in a
 * private temporary configuration file and not on the command line.
 */
public final class ParameterTrial {
    /**
     * The values under test must not translate or hide the error message. PostgreSQL still checks a
     * value in the file if the command line overrides it.
     */
    private static final List<String> PLAIN_MESSAGES =
            List.of(
                    "--lc_messages=C",
                    "--log_destination=stderr",
                    "--log_line_prefix=",
                    "--log_min_messages=error",
                    "--log_error_verbosity=default");

    private static final Pattern REFUSAL =
            Pattern.compile(
                    "(?m)^(?:LOG|FATAL): ++(?!skipping missing configuration file)(.*)(?:\\R(?:HINT|DETAIL): +(.*))?");

    private ParameterTrial() {}

    /**
     * Why PostgreSQL refuses one of the values; empty if it accepts all.
     *
     * @param postgres the program that checks them
     * @throws IOException if the values could not be checked
     */
    public static Optional<String> refusal(
            Installation installation, String postgres, Map<String, String> values)
            throws IOException {
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> text.append(ConfigLine.write(name, value)));
        try (var file = TemporaryFile.write(installation, "postgresql.conf", text.toString())) {
            String directory = file.path().getParent().toString();
            List<String> words = new ArrayList<>(List.of(postgres, "-D", directory));
            words.addAll(PLAIN_MESSAGES);
            words.addAll(List.of("-C", "port"));
            return refusal(installation.commands().run(words, Map.of(), Duration.ofSeconds(30)));
        }
    }

    private static Optional<String> refusal(Commands.Result result) throws IOException {
        if (result.ok()) {
            return Optional.empty();
        }
        Matcher error = REFUSAL.matcher(result.output());
        if (!error.find()
                || !(result.output().contains("contains errors")
                        || error.group(1).contains("parameter"))) {
            throw new IOException(result.lastLine());
        }
        return Optional.of(error.group(1) + (error.group(2) == null ? "" : "; " + error.group(2)));
    }
}
