package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreTarget;
import java.time.Instant;
import java.util.Optional;

/**
 * How far the restored server has replayed.
 *
 * @param lastCommit empty if none was replayed since the server's start
 */
record ReplayPosition(Lsn lsn, Optional<Instant> lastCommit) {
    String describe(RestoreTarget target) {
        return "at LSN "
                + lsn
                + lastCommit.map(time -> ", after a commit at " + target.show(time)).orElse("");
    }
}
