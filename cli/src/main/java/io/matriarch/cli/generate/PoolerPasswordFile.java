package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Set;

/** The file that is about to get an entry with a password. A shell creates it readable for all. */
public record PoolerPasswordFile(Path path) {
    /**
     * Takes away the access of other users, if it is an existing file.
     *
     * @throws CtlError if that is not allowed, or would lock out the pooler
     */
    public void restrict() {
        try {
            if (!Files.isRegularFile(path)) {
                return;
            }
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
            if (!mode.removeIf(it -> it.name().startsWith("OTHERS_"))) {
                return;
            }
            if (Files.readAttributes(path, "unix:uid,gid").equals(Map.of("uid", 0, "gid", 0))) {
                throw new CtlError(
                        "Cannot write a password to %1$s: every user can read it, and it belongs to root; give it to the pooler's user, as with \"chown postgres %1$s\", and repeat the command"
                                .formatted(path.toRealPath()));
            }
            Files.setPosixFilePermissions(path, mode);
        } catch (IOException e) {
            throw new CtlError(
                    "Could not keep other users from reading the password file: %s; run \"chmod o=\" on it"
                            .formatted(FileErrors.reason(e)),
                    e);
        }
    }
}
