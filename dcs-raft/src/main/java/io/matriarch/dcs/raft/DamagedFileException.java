package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A Raft file has lost data that the member may have acknowledged, so the member must not vote.
 * Unlike a full disk or a missing permission, this does not go away on a retry.
 */
final class DamagedFileException extends IOException {
    DamagedFileException(Path file, String reason) {
        super("\"%s\" is damaged: %s".formatted(file, reason));
    }

    DamagedFileException(Path file, String reason, Exception cause) {
        this(file, reason);
        initCause(cause);
    }
}
