package io.matriarch.demo;

import io.matriarch.lab.ClusterPicture;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;

/**
 * Decides what the demo prints: one line for each event, one member table and one result.
 *
 * <p>Lines are only appended, without control sequences. The output is therefore the same in a
 * file, in a pipe and in a terminal of any width or type. Thread-safe.
 */
final class DemoOutput {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

    private final PrintStream out;
    private final PrintStream err;
    private final Clock clock;
    private final ClusterEvents events = new ClusterEvents();
    private boolean finished;

    DemoOutput(PrintStream out, PrintStream err, Clock clock) {
        this.out = out;
        this.err = err;
        this.clock = clock;
    }

    /** Prints the text without a time. */
    synchronized void text(String text) {
        if (!finished) {
            out.println(text.stripTrailing());
        }
    }

    /** Prints the text after an empty line. */
    void paragraph(String text) {
        text("\n" + text);
    }

    void event(String event) {
        text(withTime(event));
    }

    /** Prints a change of the leader. The start and the drill omit the replicas' brief states. */
    synchronized void leaderChange(ClusterPicture current) {
        events.leaderChange(current).forEach(this::event);
    }

    /** Prints each change of a member's role or state. */
    synchronized void allChanges(ClusterPicture current) {
        events.allChanges(current).forEach(this::event);
    }

    /** Prints the member table. Later changes are relative to this table. */
    void started(ClusterPicture current) {
        leaderChange(current);
        event("The cluster is up");
        paragraph(current.table());
    }

    void fault(int step, int steps, String fault) {
        paragraph(withTime("Step " + step + " of " + steps + ": " + fault));
    }

    void recovered(String leader) {
        event("Recovered: " + leader + " is the leader, and both replicas are streaming");
    }

    /**
     * Prints why the demo failed, unless it was interrupted: stopping the cluster causes errors.
     */
    synchronized void failed(String reason) {
        if (!finished) {
            error(reason);
        }
    }

    void error(String message) {
        err.println("matriarch demo: " + message.stripTrailing());
    }

    /** Suppresses all later events, results and failures. */
    synchronized void finish() {
        finished = true;
    }

    /**
     * Announces that a signal stops the demo. The line break ends the terminal's {@code ^C}.
     *
     * @return false if the demo had already finished, in which case nothing is printed
     */
    synchronized boolean interrupted() {
        boolean running = !finished;
        paragraph(withTime("Interrupted; stopping the cluster ..."));
        finish();
        return running;
    }

    void stopped(Path directory) {
        out.println(withTime("Stopped; deleted " + directory));
    }

    private String withTime(String event) {
        return TIME.format(LocalTime.now(clock)) + "  " + event;
    }
}
