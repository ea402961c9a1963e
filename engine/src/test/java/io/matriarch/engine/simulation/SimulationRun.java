package io.matriarch.engine.simulation;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** The command {@code ./test simulation}: runs seeds, or replays a scenario file. */
public final class SimulationRun {
    private static final int FAILED = 1;
    private static final int BAD_INPUT = 2;

    private SimulationRun() {}

    /** The exit status is 1 if a run failed, and 2 if the arguments or the file are malformed. */
    public static void main(String[] args) {
        System.exit(execute(System.out, System.err, args));
    }

    static int execute(PrintStream out, PrintStream err, String... args) {
        SimulationOptions options;
        try {
            options = SimulationOptions.parse(args);
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            err.println(SimulationOptions.USAGE);
            return BAD_INPUT;
        }
        if (options.scenario().isPresent()) {
            return replay(options.scenario().get(), options.traceLines(), out, err);
        }
        SeedRunner runner = new SeedRunner(Cluster.Wrapping.NONE, options.traceLines(), out);
        int violations = runner.run(options.first(), options.seeds()).size();
        out.println("seeds " + options.seeds() + ", violations " + violations);
        return violations > 0 ? FAILED : 0;
    }

    private static int replay(Path file, int traceLines, PrintStream out, PrintStream err) {
        Scenario scenario;
        try {
            scenario = Scenario.read(file);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file" : e.getMessage();
            err.println("could not read scenario file \"" + file + "\": " + reason);
            return BAD_INPUT;
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            return BAD_INPUT;
        }
        Quiet.engine();
        Simulation.Result result = Simulation.of(scenario, traceLines, Cluster.Wrapping.NONE).run();
        result.trace().forEach(out::println);
        Optional<String> mismatch = scenario.mismatch(result);
        out.println(file + ": " + mismatch.orElse("passed, and ends with " + result.ending()));
        return mismatch.isPresent() ? FAILED : 0;
    }
}
