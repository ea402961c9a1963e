package io.matriarch.endtoend;

import io.matriarch.endtoend.BareMachines.Said;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.opentest4j.TestAbortedException;

/**
 * A minimal Debian system in a directory, with its own processes, mounts and loopback network.
 * Unlike with {@link BareMachines}, this machine's programs can work on it from the outside.
 */
final class ScratchRoot {
    private static final String INIT =
            """
            ip link set lo up
            mount -t proc proc "$0/proc"
            mount --rbind /dev "$0/dev"
            echo ready
            while read -r _; do :; done
            """;

    private final Path root;
    private final Process namespaces;

    private ScratchRoot(Path root, Process namespaces) {
        this.root = root;
        this.namespaces = namespaces;
    }

    static ScratchRoot create(Path root) throws Exception {
        Release.shell("../dev/debian-root \"$1\"", root);
        List<String> words = new ArrayList<>(List.of("unshare", "--net", "--mount", "--pid"));
        words.addAll(List.of("--fork", "--mount-proc", "bash", "-ec", INIT, root.toString()));
        Process namespaces =
                new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        if (!"ready".equals(namespaces.inputReader().readLine())) {
            throw new TestAbortedException("this machine does not allow to make namespaces");
        }
        return new ScratchRoot(root, namespaces);
    }

    /** Runs a program of this machine that sees the scratch system's processes and mounts. */
    Said outside(List<String> command) throws Exception {
        long init = namespaces.children().findFirst().orElseThrow().pid();
        List<String> words = new ArrayList<>(List.of("nsenter", "--target", Long.toString(init)));
        words.addAll(List.of("--net", "--mount", "--pid", "--"));
        // The scratch system has its own CA file.
        words.addAll(List.of("env", "-u", "SSL_CERT_FILE"));
        words.addAll(command);
        return BareMachines.run(words);
    }

    /** Runs a script in the scratch system, as root. */
    Said inside(String script) throws Exception {
        List<String> words = new ArrayList<>(List.of("chroot", root.toString()));
        words.addAll(BareMachines.typed(script));
        return outside(words);
    }

    /** The kernel ends all processes and mounts of the namespaces when the first process exits. */
    void delete() throws Exception {
        namespaces.getOutputStream().close();
        namespaces.waitFor();
        // JUnit would log a warning for each symbolic link.
        Release.shell("rm -rf --one-file-system \"$1\"", root);
    }
}
