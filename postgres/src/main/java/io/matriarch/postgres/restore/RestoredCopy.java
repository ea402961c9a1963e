package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.procedure.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A completely restored base backup, and how far it has been replayed.
 *
 * @param backup its label; empty if the operator's command has chosen it
 * @param target the last one that replay was started for
 * @param position where replay has paused for that target
 */
record RestoredCopy(
        Optional<String> backup, int timeline, RestoreTarget target, Optional<Lsn> position) {
    private static final String FILE = "copy.json";

    static Optional<RestoredCopy> read(RestoreDirectory directory) throws IOException {
        Fields json = directory.read(FILE);
        return json.values().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new RestoredCopy(
                                json.text("backup"),
                                json.integer("timeline"),
                                RestoreTarget.of(json.child("target")),
                                json.text("position").map(Lsn::parse)));
    }

    static RestoredCopy require(RestoreDirectory directory) throws IOException {
        return read(directory)
                .orElseThrow(() -> new IOException("this member has no restored data"));
    }

    /** Call before the files are deleted. It needs no free space. */
    static void forget(RestoreDirectory directory) throws IOException {
        Files.deleteIfExists(directory.file(FILE));
        FileTree.sync(directory.work());
    }

    void save(RestoreDirectory directory) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        backup.ifPresent(label -> json.put("backup", label));
        json.put("timeline", timeline);
        json.put("target", target.toJson());
        position.ifPresent(lsn -> json.put("position", lsn.toString()));
        directory.write(FILE, json);
    }

    RestoredCopy pausedAt(RestoreTarget reached, Lsn lsn) {
        return new RestoredCopy(backup, timeline, reached, Optional.of(lsn));
    }

    /**
     * Whether replay is known not to have passed the next target.
     *
     * @param flushed the minimum recovery point in pg_control
     */
    boolean precedes(RestoreTarget next, Lsn flushed) {
        return target.equals(next)
                || switch (next.kind()) {
                    case END -> true;
                    case LSN -> !flushed.after(next.lsn().orElseThrow());
                    case TIME ->
                            target.time().filter(next.time().orElseThrow()::isAfter).isPresent();
                    case NAME, XID -> false;
                };
    }
}
