package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.wal.WalDirectory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A base backup, as the backup tool lists it.
 *
 * @param systemId empty if the backup tool does not show it
 * @param end where it becomes consistent
 * @param tablespaces by OID
 * @param damagedFiles present if the backup tool has found damaged pages
 */
record Backup(
        String label,
        Instant finishedAt,
        int major,
        Optional<String> systemId,
        int timeline,
        Lsn end,
        long bytes,
        Map<String, Tablespace> tablespaces,
        Optional<List<String>> damagedFiles) {
    record Tablespace(String name, Path location) {}

    static Map<String, Tablespace> tablespaces(List<Fields> list, String locationKey) {
        Map<String, Tablespace> found = new TreeMap<>();
        list.forEach(
                entry ->
                        found.put(
                                entry.required("oid"),
                                new Tablespace(
                                        entry.required("name"),
                                        Path.of(entry.required(locationKey)))));
        return found;
    }

    /** A damaged backup is still restored, because it can be the best that there is. */
    Optional<String> damageNote() {
        return damagedFiles.map(
                files ->
                        "Backup %s has invalid page checksums in %s. Those pages are restored as they are; --backup chooses an earlier backup."
                                .formatted(label, summary(files)));
    }

    private static String summary(List<String> files) {
        if (files.size() == 1) {
            return files.getFirst();
        }
        return files.size() + " files" + (files.isEmpty() ? "" : ", such as " + files.getFirst());
    }

    boolean isAfterTimeOf(RestoreTarget target) {
        return target.time().filter(time -> time.toInstant().isBefore(finishedAt)).isPresent();
    }

    /** Why this backup cannot restore the present data of this cluster. */
    Optional<String> objection(int clusterMajor, String clusterId, WalDirectory.Timeline branch) {
        if (major != clusterMajor) {
            return Optional.of("it is from PostgreSQL " + major);
        }
        return systemId.filter(id -> !id.equals(clusterId))
                .map("it is from another cluster, with system identifier "::concat)
                .or(() -> objection(RestoreTarget.of(RestoreTarget.Kind.END, ""), branch));
    }

    /** Why this backup cannot reach the target along these timelines. */
    Optional<String> objection(RestoreTarget target, WalDirectory.Timeline branch) {
        if (isAfterTimeOf(target) || target.lsn().filter(end::after).isPresent()) {
            return Optional.of(
                    "it was finished after the target, at %s (LSN %s)"
                            .formatted(target.show(finishedAt), end));
        }
        boolean onBranch =
                timeline == branch.number()
                        || branch.history().stream()
                                .anyMatch(
                                        line ->
                                                line.timeline() == timeline
                                                        && !end.after(line.switchedAt()));
        return onBranch
                ? Optional.empty()
                : Optional.of(
                        "it is not in the history of timeline %d; use --timeline %d to restore it"
                                .formatted(branch.number(), timeline));
    }
}
