package io.matriarch.cli.option;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options that repeat a listing until the operator interrupts it or nobody reads it. */
public final class Watching {
    private static final double DEFAULT_SECONDS = 2;

    @Option(names = "-W", description = "Repeat every 2 seconds.")
    private boolean watch;

    @Option(
            names = {"-w", "--watch"},
            paramLabel = "SECONDS",
            description = "Repeat at this interval, in seconds.")
    private Double seconds;

    /** Each look takes the place of the last one on a terminal. */
    public Verdict repeat(Surroundings surroundings, Supplier<Verdict> look)
            throws InterruptedException {
        return run(surroundings, look, surroundings.console()::inPlace);
    }

    /** Each look follows the last one. */
    public Verdict append(Surroundings surroundings, Supplier<Verdict> look)
            throws InterruptedException {
        return run(surroundings, look, Runnable::run);
    }

    private Verdict run(
            Surroundings surroundings, Supplier<Verdict> look, Consumer<Runnable> printer)
            throws InterruptedException {
        if (!watch && seconds == null) {
            return look.get();
        }
        double interval = seconds == null || seconds <= 0 ? DEFAULT_SECONDS : seconds;
        printer.accept(look::get);
        while (!surroundings.console().isUnread()) {
            surroundings.nap().take(Duration.ofMillis((long) (interval * 1000)));
            printer.accept(() -> lookAgain(surroundings.console(), look));
        }
        return Verdict.DONE;
    }

    /**
     * What worked once is told and tried again: the trouble may be what the operator watches for.
     */
    private static void lookAgain(Console console, Supplier<Verdict> look) {
        try {
            look.get();
        } catch (CtlError | ConfigException | DcsException e) {
            console.errorLine("Error: " + CtlError.sentence(e));
        }
    }
}
