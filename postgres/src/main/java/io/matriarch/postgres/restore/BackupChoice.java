package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.restore.RestoreTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Chooses the newest backup that can reach a target, and says what it has passed over. */
final class BackupChoice {
    private static final int LISTED = 3;

    private final RestoreTarget target;
    private final BackupTool tool;
    private final int major;
    private final ClusterView view;
    private final Path data;

    /** By system identifier. */
    private final Map<Optional<String>, RestoreSource> branches = new HashMap<>();

    /** Newest first. */
    private final List<Rejection> rejections = new ArrayList<>();

    private record Rejection(String label, String reason) {}

    /**
     * @param major the version of this member's binaries
     * @param data this member's data directory
     */
    BackupChoice(RestoreTarget target, BackupTool tool, int major, ClusterView view, Path data) {
        this.target = target;
        this.tool = tool;
        this.major = major;
        this.view = view;
        this.data = data;
    }

    /**
     * Changes nothing. Call it once.
     *
     * @param notes gets sentences for the operator
     */
    RestoreSource choose(Consumer<String> notes) throws IOException {
        Optional<List<String>> labels = tool.labels();
        RestoreSource source = labels.isEmpty() ? along(Optional.empty()) : newest(labels.get());
        // The backups next to the chosen one are those that the operator may have expected.
        int unlisted = Math.max(0, rejections.size() - LISTED);
        for (Rejection it : rejections.subList(unlisted, rejections.size())) {
            notes.accept("The newer backup %s is not used: %s.".formatted(it.label, it.reason));
        }
        if (unlisted > 0) {
            notes.accept(
                    "In all, %d newer backups are not used; the newest is %s."
                            .formatted(rejections.size(), rejections.get(0).label));
        }
        if (source.backup().isPresent()) {
            checkUpgradeAfter(source.backup().get()).ifPresent(notes);
            source.backup().get().damageNote().ifPresent(notes);
        }
        if (labels.isEmpty()
                && target.kind() == RestoreTarget.Kind.END
                && view.leader().filter(view::isInService).isEmpty()) {
            notes.accept(
                    "restore.command cannot list the WAL archive, so a gap of more than %d files can look like its end."
                            .formatted(ArchiveEnd.NEAR));
        }
        for (String name : tool.unreadableRepositories()) {
            notes.accept("Could not read " + name + ", which may have newer backups and WAL.");
        }
        new AbandonedTimelines(tool, source, view.history().orElse(List.of()))
                .check(target)
                .ifPresent(notes);
        return source;
    }

    private Optional<String> checkUpgradeAfter(Backup backup) throws IOException {
        Optional<String> text =
                tool.upgradeAfter(backup)
                        .filter(any -> !backup.systemId().equals(view.systemId()))
                        .map(
                                version ->
                                        "The cluster was upgraded to PostgreSQL %s after backup %s. No commit since that upgrade will be restored."
                                                .formatted(version, backup.label()));
        if (text.isPresent()
                && target.kind() == RestoreTarget.Kind.END
                && target.backup().isEmpty()) {
            throw new IOException(
                    "no backup can reach the end of the archive. %s To accept that, add --backup %s"
                            .formatted(text.get(), backup.label()));
        }
        return text;
    }

    private RestoreSource newest(List<String> labels) throws IOException {
        Optional<String> named = target.backup();
        if (named.isPresent() && !labels.contains(named.get())) {
            throw noBackup("the repository has no backup \"" + named.get() + "\"");
        }
        if (labels.isEmpty()) {
            throw new IOException("the repository has no complete backup; check restore.name");
        }
        List<String> deleted = named.isPresent() ? List.of() : tool.deletedBackups();
        for (String label : labels) {
            if (deleted.contains(label)) {
                rejections.add(new Rejection(label, "its files were deleted"));
                continue;
            }
            if (named.isPresent() && !named.get().equals(label)) {
                rejections.add(new Rejection(label, "--backup names another one"));
                continue;
            }
            Backup backup = tool.describe(label);
            Optional<String> objection = objection(backup);
            if (objection.isEmpty()) {
                RestoreSource branch = branchOf(backup);
                return new RestoreSource(Optional.of(backup), branch.timeline(), branch.history());
            }
            rejections.add(new Rejection(label, objection.get()));
            if (named.isPresent()) {
                break;
            }
        }
        Rejection last = rejections.get(rejections.size() - 1);
        throw noBackup(
                "no backup can reach %s. The %s backup is %s, and %s"
                        .formatted(
                                target.describe(),
                                named.isPresent() ? "chosen" : "oldest",
                                last.label,
                                last.reason));
    }

    /** The backup that is needed may be in a repository that cannot be read. */
    private IOException noBackup(String reason) throws IOException {
        List<String> unreadable = tool.unreadableRepositories();
        return new IOException(
                unreadable.isEmpty()
                        ? reason
                        : reason + "; could not read " + String.join(", ", unreadable));
    }

    private Optional<String> objection(Backup backup) throws IOException {
        boolean foreign = isForeign(backup.systemId(), view);
        if (backup.major() > major && !foreign && !backup.isAfterTimeOf(target)) {
            // An older backup would restore without an error, and lack all commits since the
            // upgrade.
            throw new IOException(
                    "cannot use backup %s: %s. To restore data from before the major upgrade, name an older backup with --backup"
                            .formatted(backup.label(), otherVersion(backup.major(), major)));
        }
        if (backup.major() != major) {
            return Optional.of(otherVersion(backup.major(), major));
        }
        return foreign && target.backup().isEmpty()
                ? Optional.of(otherCluster(backup.label()))
                : backup.objection(target, branchOf(backup).branch());
    }

    private RestoreSource branchOf(Backup backup) throws IOException {
        if (!branches.containsKey(backup.systemId())) {
            branches.put(backup.systemId(), along(Optional.of(backup)));
        }
        return branches.get(backup.systemId());
    }

    private RestoreSource along(Optional<Backup> backup) throws IOException {
        return RestoreSource.along(target, tool, backup, ownTimeline(backup), data);
    }

    static String otherVersion(int ofBackup, int installed) {
        String remedy =
                ofBackup > installed
                        ? "to use it, set postgresql.bin_dir to version "
                                + ofBackup
                                + " on all members, and restart the daemons"
                                + GeneratedCluster.HOSTS_FIRST
                        : "a backup from before a major upgrade needs a separate cluster with the old version";
        return "it is from PostgreSQL %d, but this member runs %d; %s"
                .formatted(ofBackup, installed, remedy);
    }

    static String otherCluster(String label) {
        return "it has another system identifier than this cluster; to restore it regardless, give --backup "
                + label;
    }

    static boolean isForeign(Optional<String> systemId, ClusterView view) {
        return systemId.isPresent()
                && view.systemId().isPresent()
                && !systemId.equals(view.systemId());
    }

    /** The cluster's timeline, unless the backup is known to be from another cluster. */
    private Optional<Integer> ownTimeline(Optional<Backup> backup) {
        int current =
                Math.max(view.timeline(), view.leaderMember().map(Member::timeline).orElse(0));
        boolean foreign =
                backup.filter(
                                it ->
                                        isForeign(it.systemId(), view)
                                                || it.systemId().isEmpty()
                                                        && it.timeline() > current)
                        .isPresent();
        return Optional.of(current)
                .filter(
                        any ->
                                view.systemId().isPresent()
                                        && view.history().isPresent()
                                        && !foreign);
    }
}
