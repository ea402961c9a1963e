package io.matriarch.benchmark.rest;

import io.matriarch.lab.LabException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clients that ask as fast as they get answers, for a while. They are those of Apache's {@code ab}:
 * clients run on the processors that they measure, and these take the least of them.
 *
 * @param rate answers a second, of all clients together
 * @param medianMillis from before the connection, if it is a new one, to the end of the answer
 * @param tailMillis 99 of 100 were faster
 */
record Burst(double rate, double medianMillis, double tailMillis) {
    private static final String PROGRAM = "ab";

    /** More than a server answers in a second. */
    private static final int MOST_A_SECOND = 200_000;

    private static final Pattern RATE = Pattern.compile("Requests per second: +([0-9.]+)");
    private static final Pattern WRONG =
            Pattern.compile("(?:Failed requests|Non-2xx responses): +[1-9]\\d*");

    /** Whether the clients are there. */
    static boolean isPossible() throws InterruptedException {
        try {
            return new ProcessBuilder(PROGRAM, "-V")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }

    static Burst of(int port, String route, boolean keep, int clients, int seconds)
            throws LabException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(PROGRAM, "-q", "-l"));
        if (keep) {
            command.add("-k");
        }
        command.addAll(List.of("-t", Integer.toString(seconds)));
        command.addAll(List.of("-n", Integer.toString(seconds * MOST_A_SECOND)));
        command.addAll(List.of("-c", Integer.toString(clients)));
        try {
            Path times = Files.createTempFile("matriarch-rest", ".csv");
            try {
                command.addAll(List.of("-e", times.toString()));
                command.add("http://127.0.0.1:" + port + route);
                Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
                process.getOutputStream().close();
                String said =
                        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (process.waitFor() != 0) {
                    throw new LabException(String.join(" ", command) + ": " + said.trim());
                }
                return of(said, Files.readAllLines(times));
            } finally {
                Files.delete(times);
            }
        } catch (IOException e) {
            throw new LabException("GET " + route + ": " + e.getMessage(), e);
        }
    }

    /**
     * @param said what the program printed
     * @param times a line for each percentage of the answers, from 0 on, below a title: within how
     *     many milliseconds they came
     */
    static Burst of(String said, List<String> times) throws LabException {
        Matcher rate = RATE.matcher(said);
        Matcher wrong = WRONG.matcher(said);
        if (!rate.find() || wrong.find()) {
            throw new LabException("some requests failed:\n" + said.trim());
        }
        return new Burst(Double.parseDouble(rate.group(1)), within(times, 50), within(times, 99));
    }

    private static double within(List<String> times, int percentage) {
        String line = times.get(percentage + 1);
        return Double.parseDouble(line.substring(line.indexOf(',') + 1));
    }
}
