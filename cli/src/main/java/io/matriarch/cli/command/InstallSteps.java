package io.matriarch.cli.command;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Tells the operator what to do with generated files. */
final class InstallSteps {
    private InstallSteps() {}

    static String of(Path directory, List<ClusterNode> nodes) {
        return nodes.stream()
                .map(node -> "\n  " + directory.resolve(node.name()) + " -> " + node.host())
                .collect(
                        Collectors.joining(
                                "",
                                "To apply this over SSH, run:\n  %s\n\nWithout SSH, copy each directory to its host, and run \"sh install.sh\" in it as root:"
                                        .formatted(apply(directory)),
                                ""));
    }

    static String apply(Path directory) {
        return "matriarchctl apply " + word(directory);
    }

    /** The start of a command line for the generated cluster. */
    static String ctl(Path directory) {
        return "matriarchctl -c " + word(directory.resolve(ClusterDirectory.CTL_CONFIG));
    }

    private static String word(Path path) {
        String file = path.toString();
        return file.matches("[\\w./-]+") ? file : "'" + file.replace("'", "'\\''") + "'";
    }
}
