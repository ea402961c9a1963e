package io.matriarch.benchmark.measuring;

import io.matriarch.lab.Ending;
import io.matriarch.lab.Lab;
import java.io.IOException;

/** Stops a benchmark and removes its cluster when the JVM exits, as after Ctrl-C. */
public final class ShutdownHook {
    private ShutdownHook() {}

    public static void register(Ending ending, Lab lab) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(ending, lab), "shutdown"));
    }

    private static void stop(Ending ending, Lab lab) {
        ending.tell();
        try {
            lab.close();
        } catch (IOException e) {
            System.err.println("benchmarks/run: could not remove " + lab.directory() + ": " + e);
        }
    }
}
