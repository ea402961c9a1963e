package io.matriarch.engine.codec;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.FileSystemException;

/** Describes a failed file operation, for a message that already names the file. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the reason without the path. */
    public static String reason(IOException failure) {
        String text = ErrorText.of(failure);
        String path = failure instanceof FileSystemException file ? file.getFile() + ": " : "";
        return text.startsWith(path) ? text.substring(path.length()) : text;
    }
}
