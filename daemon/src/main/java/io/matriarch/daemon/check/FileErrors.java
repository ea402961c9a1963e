package io.matriarch.daemon.check;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/** Describes a failed file operation for an operator. */
public final class FileErrors {
    private FileErrors() {}

    /** The reason. For the most common failures, Java's message contains only the path. */
    public static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof FileAlreadyExistsException exists) {
            return exists.getFile() + " already exists";
        }
        return String.valueOf(failure.getMessage());
    }
}
