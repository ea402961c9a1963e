package io.matriarch.cli.apply;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.restore.PgBackRestInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a pgBackRest repository has for one stanza, and what follows from that. Pure.
 *
 * @param error why the repository could not be read; nothing else is known then
 * @param systemId of the database that the stanza is for; empty if there is no stanza
 * @param backups the oldest first
 */
record RepositoryListing(Optional<String> error, Optional<String> systemId, List<Backup> backups) {
    /**
     * @param usable it is of the present database, and neither it nor its full backup was deleted
     */
    record Backup(String label, boolean full, Instant end, boolean deleted, boolean usable) {}

    static RepositoryListing unreadable(String reason) {
        return new RepositoryListing(Optional.of(reason), Optional.empty(), List.of());
    }

    /**
     * @param info the JSON of {@code info}, which still lists a backup that was deleted by hand
     * @param directories the output of {@code repo-ls backup/STANZA}
     */
    static RepositoryListing parse(String info, String directories) {
        Fields stanza = PgBackRestInfo.stanza(info);
        Optional<String> error = PgBackRestInfo.error(stanza.children("repo").get(0));
        if (error.isPresent()) {
            return unreadable(error.get());
        }
        Optional<Fields> database =
                stanza.children("db").stream()
                        .filter(RepositoryListing::isInFirstRepository)
                        .max(Comparator.comparing(it -> it.integer("id")));
        int id = database.map(it -> it.integer("id")).orElse(0);
        List<String> present = directories.lines().toList();
        return new RepositoryListing(
                Optional.empty(),
                database.map(it -> it.required("system-id")),
                stanza.children("backup").stream()
                        .filter(it -> isInFirstRepository(it.child("database")))
                        .map(it -> backup(it, id, present))
                        .toList());
    }

    private static boolean isInFirstRepository(Fields database) {
        return database.integer("repo-key") == 1;
    }

    private static Backup backup(Fields backup, int database, List<String> present) {
        String label = backup.required("label");
        return new Backup(
                label,
                backup.required("type").equals("full"),
                Instant.ofEpochSecond(backup.child("timestamp").number("stop").orElseThrow()),
                !present.contains(label),
                backup.child("database").integer("id") == database
                        && PgBackRestInfo.isComplete(backup, present));
    }

    Optional<Backup> newest() {
        return backups.stream().filter(Backup::usable).reduce((older, newer) -> newer);
    }

    /**
     * Whether there is no usable backup, or a deleted one, which only a backup takes off the list.
     */
    boolean needsRepair() {
        return newest().isEmpty() || backups.stream().anyMatch(Backup::deleted);
    }

    /**
     * The type of the backup that is due. There is one each day, and a full one each week.
     *
     * @param hour of the daily backup
     * @param outdated labels of backups that need a full one after them, if they are the newest
     */
    Optional<String> due(ZonedDateTime now, int hour, Set<String> outdated) {
        ZonedDateTime today = now.toLocalDate().atTime(hour, 0).atZone(now.getZone());
        ZonedDateTime planned = today.isAfter(now) ? today.minusDays(1) : today;
        // A wrong clock must not stop the backups until its time has come.
        Instant limit = now.plusHours(1).toInstant();
        List<Backup> recent =
                backups.stream()
                        .filter(it -> it.usable() && it.end().isBefore(limit))
                        .filter(it -> !it.end().isBefore(planned.minusDays(6).toInstant()))
                        .toList();
        if (recent.stream().noneMatch(Backup::full)
                || outdated.contains(newest().orElseThrow().label())) {
            return Optional.of("full");
        }
        boolean done = recent.stream().anyMatch(it -> !it.end().isBefore(planned.toInstant()));
        return done && !needsRepair() ? Optional.empty() : Optional.of("diff");
    }

    /** The labels that the next backup deletes: all before the last full one that is old enough. */
    List<String> expiring(Instant now, int keepDays) {
        Instant limit = now.minus(Duration.ofDays(keepDays));
        int kept =
                backups.stream()
                        .filter(it -> it.full() && it.end().isBefore(limit))
                        .mapToInt(backups::indexOf)
                        .max()
                        .orElse(0);
        return backups.subList(0, kept).stream().map(Backup::label).toList();
    }
}
