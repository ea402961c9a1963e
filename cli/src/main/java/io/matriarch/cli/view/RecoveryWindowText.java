package io.matriarch.cli.view;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The paragraph of {@code matriarchctl explain} that says what can be restored.
 *
 * @param time formats a time of the document
 */
record RecoveryWindowText(
        BackupsDocument backups, List<Problem> problems, UnaryOperator<String> time) {
    /** With a short retention of WAL, each older backup has a window of its own. */
    private static final int NAMED_WINDOWS = 4;

    /** The problems that limit what can be restored. */
    private static final Map<ProblemCode, String> DOUBTS =
            Map.of(
                    ProblemCode.ARCHIVING_OVERRIDDEN, "ALTER SYSTEM overrides WAL archiving",
                    ProblemCode.ARCHIVER_FAILING, "the archive lacks the latest WAL",
                    ProblemCode.ARCHIVE_LAGGING, "the archive lacks the latest WAL",
                    ProblemCode.ARCHIVE_GAP, "the archive may have a gap",
                    ProblemCode.BACKUP_DAMAGED, "the newest backup has damaged pages",
                    ProblemCode.RESTORE_TEST_FAILED, "the last restore test has failed");

    /** A listing of the WAL already shows the effect of these. */
    private static final List<ProblemCode> SHOWN_BY_WINDOWS =
            List.of(ProblemCode.ARCHIVING_OVERRIDDEN, ProblemCode.ARCHIVE_GAP);

    String text() {
        String text =
                switch (backups.state()) {
                    case "restorable" ->
                            backups.windows().map(this::listed).orElseGet(this::unlisted)
                                    + " The newest backup, %s, was finished at %s."
                                            .formatted(
                                                    backups.newestBackup().orElse(""),
                                                    backups.newestBackupAt().map(time).orElse(""));
                    case "first_backup_running" ->
                            "Nothing can be restored yet: the first backup is running.";
                    case "no_backup" -> "Nothing can be restored: the cluster has no backup.";
                    default ->
                            "It is not known what can be restored: "
                                    + backups.error()
                                            .orElse("the backup tool cannot list its backups")
                                    + ".";
                };
        if (backups.tablespaceGap().orElse(false)) {
            text +=
                    " Only a rebuild can restore to a time between a CREATE TABLESPACE and the next backup.";
        }
        List<String> doubts = doubts();
        if (backups.restorableFrom().isPresent() && !doubts.isEmpty()) {
            return text
                    + " But %s, so do not rely on this.".formatted(String.join(", and ", doubts));
        }
        return text
                + backups.testedAt()
                        .map(at -> " A restore last succeeded at " + time.apply(at) + ".")
                        .orElse(" No restore has been tested.");
    }

    private String listed(List<BackupsDocument.Window> windows) {
        if (windows.isEmpty()) {
            return "Nothing can be restored: the repository lacks WAL that each backup needs.";
        }
        if (windows.size() == 1 && backups.archiveGap().isEmpty()) {
            return "You can restore to any time %s.".formatted(range(windows.getFirst()));
        }
        int unnamed = Math.max(0, windows.size() - NAMED_WINDOWS);
        return "The WAL archive is incomplete, so you can restore only %s%s.%s"
                .formatted(
                        windows.stream()
                                .skip(unnamed)
                                .map(this::range)
                                .collect(Collectors.joining(", and ")),
                        unnamed > 0 ? ", and in %d earlier windows".formatted(unnamed) : "",
                        backups.archiveGap()
                                .map(" Later commits cannot be restored: %s."::formatted)
                                .orElse(""));
    }

    private String range(BackupsDocument.Window window) {
        return "from %s to LSN %s (archived at %s)"
                .formatted(
                        time.apply(window.from()), window.toLsn(), time.apply(window.archivedAt()));
    }

    private String unlisted() {
        return backups.restorableFrom()
                .map(time)
                .map(
                        "You can restore from %s on, if the WAL archive is complete, which is not checked with this backup tool."
                                ::formatted)
                .orElse(
                        "It is not known what can be restored: %s."
                                .formatted(backups.archiveGap().orElse("no reason was given")));
    }

    private List<String> doubts() {
        return problems.stream()
                .flatMap(problem -> ProblemCode.parse(problem.code()).stream())
                .filter(code -> backups.windows().isEmpty() || !SHOWN_BY_WINDOWS.contains(code))
                .filter(DOUBTS::containsKey)
                .map(DOUBTS::get)
                .distinct()
                .toList();
    }
}
