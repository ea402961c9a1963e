package io.matriarch.cli.view;

import io.matriarch.engine.api.BackupsDocument;
import io.matriarch.engine.api.CandidateStatus;
import io.matriarch.engine.api.ExplanationDocument;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.ProblemCode;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The text of {@code matriarchctl explain}. */
public record ExplanationText(ExplanationDocument document, Clock clock) {
    private static final String INDENT = "    ";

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
        return new RecoveryWindowText(backups, document.problems().orElse(List.of()), this::time)
                .text();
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
