package io.matriarch.cli.apply;

import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.restore.PgBackRestInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a pgBackRest repository has for one stanza, and what follows from that. Pure.
 *
 * @param error why the repository could not be read; nothing else is known then
 * @param systemId of the database that the stanza is for; empty if there is no stanza
 * @param backups the oldest first
 * @param running a backup is being taken
 */
record RepositoryListing(
        Optional<String> error, Optional<String> systemId, List<Backup> backups, boolean running) {
    /**
     * @param usable it is of the present database, and neither it nor its full backup was deleted
     * @param damaged pgBackRest has found invalid page checksums
     * @param bytes the size of the database
     */
    record Backup(
            String label,
            boolean full,
            Instant end,
            boolean deleted,
            boolean usable,
            boolean damaged,
            long bytes) {}

    static RepositoryListing unreadable(String reason) {
        return new RepositoryListing(Optional.of(reason), Optional.empty(), List.of(), false);
    }

    /** From the agent's response. */
    static RepositoryListing of(Map<String, String> facts) {
        return Fact.INFO.in(facts).isEmpty()
                ? unreadable(
                        PgBackRestInfo.cause(
                                Fact.UNREACHABLE.in(facts) + Fact.UNREADABLE.in(facts)))
                : parse(Fact.INFO.in(facts), Fact.DIRECTORIES.in(facts));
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
                        .toList(),
                stanza.child("status").child("lock").child("backup").truthy("held"));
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
                        && PgBackRestInfo.isComplete(backup, present),
                backup.truthy("error"),
                backup.child("info").number("size").orElse(0L));
    }

    Optional<Backup> newest() {
        return backups.stream().filter(Backup::usable).reduce((older, newer) -> newer);
    }

    /**
     * For the operator, after a backup.
     *
     * @throws StepFailure if there is no usable backup
     */
    String describeNewest() {
        Backup backup =
                newest().orElseThrow(
                                () ->
                                        new StepFailure(
                                                "found no backup: "
                                                        + error.orElse(
                                                                "the primary may have changed")));
        return "The newest backup is "
                + backup.label()
                + (backup.damaged
                        ? ". Warning: it has damaged pages; see \"matriarchctl explain\"."
                        : ".");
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
     * @param outdated by label, the type of backup that is due while that backup is the newest
     */
    Optional<String> due(ZonedDateTime now, int hour, Map<String, String> outdated) {
        ZonedDateTime today = now.toLocalDate().atTime(hour, 0).atZone(now.getZone());
        ZonedDateTime planned = today.isAfter(now) ? today.minusDays(1) : today;
        // A wrong clock must not stop the backups until its time has come.
        Instant limit = now.plusHours(1).toInstant();
        List<Backup> recent =
                backups.stream()
                        .filter(it -> it.usable() && it.end().isBefore(limit))
                        .filter(it -> !it.end().isBefore(planned.minusDays(6).toInstant()))
                        .toList();
        if (recent.stream().noneMatch(Backup::full)) {
            return Optional.of("full");
        }
        if (outdated.containsKey(newest().orElseThrow().label())) {
            return Optional.of(outdated.get(newest().orElseThrow().label()));
        }
        boolean done = recent.stream().anyMatch(it -> !it.end().isBefore(planned.toInstant()));
        return done && !needsRepair() ? Optional.empty() : Optional.of("diff");
    }

    /**
     * Whether the next backup must expire nothing, because the last good backup could be among
     * them. The first damaged backup cannot expire it: retention keeps the preceding backup.
     */
    boolean suspendsExpiry() {
        return newest().filter(Backup::damaged).isPresent()
                && backups.stream().anyMatch(it -> it.usable() && !it.damaged());
    }

    /** pgBackRest's options for the next backup. */
    String[] backupOptions(String type) {
        return suspendsExpiry()
                ? new String[] {"--type=" + type, "--no-expire-auto"}
                : new String[] {"--type=" + type};
    }

    /** The labels that an expiry deletes: all before the last full one that is old enough. */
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
