package io.matriarch.cli.terminal;

import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.config.value.EncodedText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The operator's editor on a temporary file. */
public final class TextEditor {
    private TextEditor() {}

    /**
     * @return the text as the operator left it
     * @throws CtlError if there is no editor or it failed
     */
    public static String edit(String text, String cluster, Map<String, String> environment)
            throws InterruptedException {
        String editor = executable(environment);
        try {
            Path file =
                    Files.createTempFile(cluster.replaceAll("[^\\w.-]", "_") + "-config-", ".yaml");
            try {
                Files.writeString(file, text);
                int code =
                        new ProcessBuilder(editor, file.toString()).inheritIO().start().waitFor();
                if (code != 0) {
                    throw new CtlError("Editor exited with return code " + code);
                }
                return edited(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new CtlError("Could not run editor \"" + editor + "\": " + e.getMessage(), e);
        }
    }

    private static String edited(Path file) {
        try {
            return EncodedText.readLimited(file);
        } catch (IOException e) {
            throw new CtlError("Could not read the edited text: " + FileErrors.reason(e), e);
        }
    }

    private static String executable(Map<String, String> environment) {
        String chosen = environment.getOrDefault("EDITOR", "");
        if (!chosen.isBlank()) {
            return chosen;
        }
        for (String name : new String[] {"editor", "vi"}) {
            for (String folder : environment.getOrDefault("PATH", "").split(File.pathSeparator)) {
                if (!folder.isEmpty() && Files.isExecutable(Path.of(folder, name))) {
                    return name;
                }
            }
        }
        throw new CtlError(
                "Could not find an editor; set the environment variable EDITOR, or use"
                        + " --set, --pg, --apply or"
                        + " --replace");
    }
}
