package io.matriarch.cli.view;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.CandidateStatus;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.ProblemCode;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The text of {@code matriarchctl explain}. */
public record ExplanationText(ExplanationDocument document, Clock clock) {
    private static final String INDENT = "    ";

    /** The problems that limit what can be restored. */
    private static final Map<ProblemCode, String> RESTORE_DOUBTS =
            Map.of(
                    ProblemCode.ARCHIVER_FAILING, "the archive lacks the latest WAL",
                    ProblemCode.ARCHIVE_LAGGING, "the archive lacks the latest WAL",
                    ProblemCode.ARCHIVE_GAP, "the archive may have a gap",
                    ProblemCode.BACKUP_DAMAGED, "the newest backup has damaged pages",
                    ProblemCode.RESTORE_TEST_FAILED, "the last restore test has failed");

    /**
     * @param member the only candidate to show
     * @param procedure the status of an unfinished procedure, such as a rolling restart
     */
    public List<String> lines(Optional<String> member, List<String> procedure) {
        List<String> lines = new ArrayList<>();
        if (document.problems().isPresent()) {
            lines.addAll(
                    new ProblemText(document.scope(), document.problems().get(), clock).report());
            lines.add("");
        }
        outlook(member, procedure).forEach(line -> lines.addAll(LineWrapper.wrap(line)));
        return lines;
    }

    private List<String> outlook(Optional<String> member, List<String> procedure) {
        List<String> lines = new ArrayList<>();
        if (!document.storeAnswers().orElse(true)) {
            if (document.secondsOld().isEmpty()) {
                return List.of(
                        document.toldBy()
                                + " has not reached the DCS since its daemon started, so it cannot tell which member would take over.");
            }
            lines.add(
                    "The DCS is unreachable. This is the state that %s saw %s s ago."
                            .formatted(document.toldBy(), document.secondsOld().get().longValue()));
        }
        lines.add(document.leader().map(this::leader).orElse("The cluster has no leader."));
        document.virtualIp().map(ExplanationText::virtualIp).ifPresent(lines::add);
        if (document.pause()) {
            lines.add("Maintenance mode: on");
        }
        lines.addAll(procedure);
        lines.add("");
        document.ifLeaderIsLost().ifPresent(failover -> lines.add(failover.sentence() + "."));
        document.ifPostgresCrashes().ifPresent(crash -> lines.add(crash.sentence() + "."));
        // Without a primary, a sentence about a DCS outage would only point to the wrong cause.
        if (!hasNoPrimary()) {
            lines.add(document.ifStoreIsSilent() + ".");
        }
        document.ifSiteIsLost().ifPresent(losses -> addSites(lines, losses));
        lines.add("");
        lines.addAll(members(document.members(), member));
        document.backups().ifPresent(backups -> lines.addAll(List.of("", backups(backups))));
        document.hints().forEach(hint -> lines.addAll(List.of("", "Hint: " + hint)));
        return lines;
    }

    private static String virtualIp(ExplanationDocument.VirtualIp ip) {
        String members =
                ip.members().isEmpty()
                        ? "no member that responds"
                        : String.join(" and ", ip.members());
        return "The virtual IP address %s is on %s.".formatted(ip.address(), members);
    }

    private String backups(BackupsDocument backups) {
        String window =
                switch (backups.state()) {
                    case "restorable" ->
                            "You can restore to any time from %s to the end of the WAL archive. The newest backup, %s, was finished at %s."
                                    .formatted(
                                            time(backups.restorableFrom().orElse("")),
                                            backups.newestBackup().orElse(""),
                                            time(backups.newestBackupAt().orElse("")));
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
            window +=
                    " Only a rebuild can restore to a time between a CREATE TABLESPACE and the next backup.";
        }
        List<String> doubts =
                document.problems().orElse(List.of()).stream()
                        .flatMap(
                                problem ->
                                        RESTORE_DOUBTS.entrySet().stream()
                                                .filter(it -> problem.is(it.getKey())))
                        .map(Map.Entry::getValue)
                        .distinct()
                        .toList();
        if (backups.restorableFrom().isPresent() && !doubts.isEmpty()) {
            return window
                    + " But %s, so do not rely on this.".formatted(String.join(", and ", doubts));
        }
        return window
                + backups.testedAt()
                        .map(at -> " A restore last succeeded at " + time(at) + ".")
                        .orElse(" No restore has been tested.");
    }

    private static void addSites(List<String> lines, ExplanationDocument.Sites losses) {
        lines.add("");
        losses.sites().forEach(site -> lines.add(site.sentence() + "."));
        if (!losses.assumption().isEmpty()) {
            lines.add(losses.assumption() + ".");
        }
    }

    private boolean hasNoPrimary() {
        return document.problems().orElse(List.of()).stream()
                .anyMatch(it -> it.is(ProblemCode.NO_PRIMARY));
    }

    private String time(String iso) {
        return IsoTime.parse(iso)
                .map(it -> ProblemText.TIME.format(it.atZoneSameInstant(clock.getZone())))
                .orElse(iso);
    }

    private String leader(ExplanationDocument.Leader leader) {
        if (hasNoPrimary()) {
            return leader.name() + " was the last member to acquire the leader lease.";
        }
        Optional<String> since = leader.since().map(at -> " has been the leader since " + time(at));
        String rule = leader.rule() > 0 ? " [rule " + leader.rule() + "]" : "";
        return leader.name() + since.orElse(" is the leader") + ": " + leader.because() + rule;
    }

    /** One line for each member, followed by its reasons and their remedies. */
    public static List<String> members(List<CandidateStatus> members, Optional<String> only) {
        List<String> lines = new ArrayList<>();
        for (CandidateStatus member : members) {
            if (only.map(member.name()::equals).orElse(true)) {
                lines.add(member.name() + " " + summary(member));
                for (int i = 0; i < member.reasons().size(); i++) {
                    lines.add(INDENT + member.reasons().get(i));
                    if (i < member.remedies().size() && !member.remedies().get(i).isEmpty()) {
                        lines.add(INDENT + INDENT + "-> " + member.remedies().get(i));
                    }
                }
                member.warning().ifPresent(warning -> lines.add(INDENT + "warning: " + warning));
            }
        }
        return lines;
    }

    private static String summary(CandidateStatus member) {
        if (member.first()) {
            OptionalLong missing = member.missingBytes();
            return missing.isEmpty()
                    ? "would take over"
                    : "would take over; it is missing " + missing.getAsLong() + " bytes of WAL";
        }
        return member.eligible()
                ? "could take over, but is not the first choice"
                : "would not take over:";
    }
}
