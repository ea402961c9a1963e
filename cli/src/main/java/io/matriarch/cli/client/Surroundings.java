package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What a run of the tool touches besides its arguments.
 *
 * @param name the name it was called by, which decides the exit codes
 * @param clock wall time in the operator's zone
 * @param sessions the way to the clusters
 * @param nap waits between two looks; returns early only by exception
 */
public record Surroundings(
        String name,
        Console console,
        Map<String, String> environment,
        Clock clock,
        Sessions sessions,
        Nap nap) {
    public static final String OWN_NAME = "matriarchctl";

    /** Waits. */
    public interface Nap {
        void take(Duration duration) throws InterruptedException;
    }

    /** Nobody reads, types or waits, and there are no variables. */
    public static Surroundings ofNobody() {
        PrintStream nowhere =
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(InputStream.nullInputStream(), nowhere, nowhere, false);
        return new Surroundings(
                OWN_NAME,
                console,
                Map.of(),
                Clock.systemDefaultZone(),
                new ConfiguredSessions(Map.of(), console, Optional.empty()),
                duration -> {});
    }

    /** The same without input, and with all output in this stream. */
    public Surroundings printingTo(PrintStream stream) {
        return new Surroundings(
                name,
                new Console(InputStream.nullInputStream(), stream, stream, false),
                environment,
                clock,
                sessions,
                nap);
    }

    /** Under the own name the exit code tells a refusal; under the peer's it never did. */
    public boolean isStrictByName() {
        return name.equals(OWN_NAME);
    }
}
