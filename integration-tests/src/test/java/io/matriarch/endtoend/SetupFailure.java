package io.matriarch.endtoend;

import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.opentest4j.TestAbortedException;

/**
 * Turns a failed test set-up into the exception to throw. The test is skipped only if {@code
 * dev/provision} confirms that a server is not installed. In every other case the test fails.
 */
public final class SetupFailure {
    private static final Path PROVISION = Path.of("..", "dev", "provision");

    private SetupFailure() {}

    /** For a set-up that needs only PostgreSQL. */
    public static RuntimeException of(LabException cause) {
        return of(cause, Store.RAFT);
    }

    /** For a set-up that needs PostgreSQL and the server of this DCS. */
    public static RuntimeException of(LabException cause, Store dcs) {
        return of(cause, dcs, PROVISION);
    }

    static RuntimeException of(LabException cause, Store dcs, Path provision) {
        List<String> command = new ArrayList<>(List.of(provision.toString(), "--check"));
        command.add("postgresql");
        if (dcs != Store.RAFT) {
            command.add(dcs.name().toLowerCase(Locale.ROOT));
        }
        try {
            Process check = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output =
                    new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (check.onExit().join().exitValue() == 1) {
                return new TestAbortedException(
                        "a server is not installed: " + output.strip(), cause);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return new IllegalStateException("could not set up the test: " + cause.getMessage(), cause);
    }
}
