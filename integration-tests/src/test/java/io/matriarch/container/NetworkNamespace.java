package io.matriarch.container;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace without a route to the machine's network. A process that reads from a pipe
 * holds it. When the pipe closes, also because the test's JVM was killed, that process kills all
 * others in the namespace.
 */
final class NetworkNamespace implements AutoCloseable {
    private static final String HOLDER =
            """
            ip link set lo up
            echo
            cat
            for process in /proc/[0-9]*; do
                if ! [ "$process" -ef /proc/self ] && [ "$process/ns/net" -ef /proc/self/ns/net ]; then
                    kill -KILL "${process#/proc/}" || true
                fi
            done
            """;

    private final Process holder;

    NetworkNamespace() throws IOException {
        holder =
                new ProcessBuilder("unshare", "--net", "sh", "-ec", HOLDER)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        if (holder.getInputStream().read() < 0) {
            throw new IOException("could not create a network namespace");
        }
    }

    long pid() {
        return holder.pid();
    }

    String path() {
        return "/proc/" + holder.pid() + "/ns/net";
    }

    /** A command line that runs the command in this namespace, without the test's environment. */
    List<String> enter(List<String> command) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--net=" + path(),
                                "env",
                                "-i",
                                "PATH=" + System.getenv("PATH")));
        words.addAll(command);
        return words;
    }

    Command.Result run(String... command) throws IOException, InterruptedException {
        return Command.run(enter(List.of(command)));
    }

    void ip(String arguments) throws IOException, InterruptedException {
        run(("ip " + arguments).split(" ")).checked();
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
        holder.onExit().join();
    }
}
