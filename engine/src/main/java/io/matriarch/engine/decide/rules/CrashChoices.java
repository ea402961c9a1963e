package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.port.RecoveryFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes the {@link CrashChoice} for a crashed leader, or for a running one if it crashed now. Costs
 * are in bytes of WAL to replay, so they need no assumption about the speed of the hosts.
 */
public final class CrashChoices {
    /** The fixed cost of a handover. A recovery of this much WAL takes about a second. */
    private static final long HANDOVER_BYTES = 128L << 20;

    /** Fetching WAL from the leader's daemon takes about this many times as long as its replay. */
    private static final int FETCH_FACTOR = 8;

    /** For this long after a handover or a repeated crash, the new leader does not hand over. */
    private static final Duration LIMITED_FOR = Duration.ofMinutes(5);

    private static final Duration TRANSFER_BASE = Duration.ofSeconds(5);
    private static final Duration TRANSFER_MOST = Duration.ofSeconds(60);

    /** A transfer or a replay that is slower than this has failed. */
    private static final long TRANSFER_BYTES_PER_SECOND = 2L << 20;

    private final Situation s;
    private final RecoveryFacts facts;
    private final Set<Member> others;

    private CrashChoices(Situation situation, RecoveryFacts facts) {
        this.s = situation;
        this.facts = facts;
        this.others = new LinkedHashSet<>(situation.cluster().members().values());
        others.removeIf(member -> member.name().equals(situation.me().name()));
    }

    /** The choice in this situation, whether or not the setting is on. It needs the DCS. */
    public static CrashChoice of(Situation s) {
        return s.local()
                .recovery()
                .map(facts -> new CrashChoices(s, facts).choose())
                .orElse(new CrashChoice.Recover("the data directory could not be read"));
    }

    /** A query that crashes every primary must not send the role round the cluster. */
    public static boolean isLimited(Situation s) {
        return s.isWithin(s.memory().crash().limitedSince(), LIMITED_FOR);
    }

    /** What would keep any successor from taking over at once. */
    public static Optional<String> clusterObstacle(Situation s) {
        if (Candidacy.dueRequest(s).filter(request -> !request.isEmpty()).isPresent()) {
            return Optional.of("a switchover or failover is pending");
        }
        return Failsafe.bindsOthers(s).isZero()
                ? Optional.empty()
                : Optional.of("the other members have acknowledged this one in failsafe mode");
    }

    /** How long the successor may take to fetch the WAL. Its response is from before the stop. */
    public static Duration transferLimit(Situation s, String successor, Lsn end) {
        long bytes =
                Optional.ofNullable(s.peers().get(successor))
                        .flatMap(PeerAnswer::status)
                        .map(it -> behind(end, it.replayed()))
                        .orElse(Long.MAX_VALUE);
        Duration limit = TRANSFER_BASE.plusSeconds(bytes / TRANSFER_BYTES_PER_SECOND);
        return limit.compareTo(TRANSFER_MOST) < 0 ? limit : TRANSFER_MOST;
    }

    private CrashChoice choose() {
        if (facts.walBytes() <= HANDOVER_BYTES) {
            return new CrashChoice.Recover(
                    "crash recovery has only "
                            + Sizes.text(facts.walBytes())
                            + " of WAL to replay");
        }
        if (isLimited(s)) {
            return new CrashChoice.Recover(
                    "this member took over from a crashed leader, and the last crash was less than %d minutes ago"
                            .formatted(LIMITED_FOR.toMinutes()));
        }
        Optional<String> obstacle = clusterObstacle(s);
        if (obstacle.isPresent() || others.isEmpty()) {
            return new CrashChoice.Recover(obstacle.orElse("there is no other member"));
        }
        Answers answers = new Answers(s, Answers.FRESH);
        if (!answers.missing(others).isEmpty() || answers.pending(others)) {
            return new CrashChoice.Ask(new Check.Ask(answers.missing(others)));
        }
        return others.stream()
                .flatMap(member -> unknownRelease(member).stream())
                .findFirst()
                .<CrashChoice>map(CrashChoice.Recover::new)
                .orElseGet(this::amongStandbys);
    }

    /** Patroni and earlier releases would take the lease without the last WAL. */
    private Optional<String> unknownRelease(Member member) {
        Optional<PeerStatus> status = Ballots.response(s, member.name());
        if (status.isEmpty()) {
            return Optional.of(member.name() + " does not respond");
        }
        return status.get().election().flatMap(ElectionReport::physicalSlots).isPresent()
                ? Optional.empty()
                : Optional.of(member.name() + " runs Patroni or an earlier release");
    }

    private CrashChoice amongStandbys() {
        List<String> reasons = new ArrayList<>();
        for (Member member : others.stream().sorted(ranking()).toList()) {
            Optional<String> reason = whyNot(member);
            if (reason.isEmpty()) {
                return new CrashChoice.HandOver(
                        member.name(),
                        "crash recovery has %s of WAL to replay, and %s has %s to fetch or replay"
                                .formatted(
                                        Sizes.text(facts.walBytes()),
                                        member.name(),
                                        Sizes.text(backlog(member))));
            }
            reasons.add(reason.get());
        }
        return new CrashChoice.Recover(String.join("; ", reasons));
    }

    /** As in an election, but every successor gets all WAL, so its position comes last. */
    private Comparator<Member> ranking() {
        return Comparator.comparing((Member it) -> !s.cluster().sync().isVoter(it.name()))
                .thenComparing(it -> !it.placement().isIn(s.me().placement().site()))
                .thenComparing(it -> -it.tags().failoverPriority())
                .thenComparing(this::cost)
                .thenComparing(Member::name);
    }

    private Optional<String> whyNot(Member member) {
        return Candidates.forCrashHandover(s)
                .obstacle(member)
                .map(Reason::sentence)
                .or(() -> HostDefect.warning(member))
                .or(() -> missingSlots(member))
                .or(() -> unsentWal(member))
                .or(() -> slowness(member))
                .or(() -> blockedCommits(member));
    }

    private Optional<String> missingSlots(Member member) {
        ElectionReport report = status(member).election().orElseThrow();
        Set<String> missing = new TreeSet<>(facts.physicalSlots());
        missing.removeAll(report.physicalSlots().orElseThrow());
        slotsOfMembers().forEach(missing::remove);
        missing.remove(ArchiveProgress.SLOT); // This member keeps that WAL too.
        facts.logicalSlots().stream()
                .filter(name -> !report.logicalSlots().orElse(Set.of()).contains(name))
                .forEach(missing::add);
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s lacks the replication %s %s"
                                .formatted(
                                        member.name(),
                                        missing.size() == 1 ? "slot" : "slots",
                                        String.join(", ", missing)));
    }

    private Stream<String> slotsOfMembers() {
        Stream<String> members =
                Stream.concat(
                        s.cluster().members().keySet().stream(),
                        s.term().stream().flatMap(term -> term.members().keySet().stream()));
        return Stream.concat(
                members.map(SlotName::of), s.cluster().status().retainSlots().stream());
    }

    private Optional<String> unsentWal(Member member) {
        return s.me().walTransferObstacle()
                .filter(any -> facts.walEnd().after(status(member).lsn()))
                .map(
                        why ->
                                "%s lacks WAL, which %s cannot send because %s"
                                        .formatted(member.name(), s.me().name(), why));
    }

    private Optional<String> slowness(Member member) {
        return HANDOVER_BYTES + cost(member) < facts.walBytes()
                ? Optional.empty()
                : Optional.of(
                        "%s has %s of WAL to fetch or replay, and would be no faster"
                                .formatted(member.name(), Sizes.text(backlog(member))));
    }

    /** In strict mode, the successor needs a synchronous standby other than the crashed leader. */
    private Optional<String> blockedCommits(Member successor) {
        if (!SynchronousRules.isOn(s) || !s.settings().synchronous().strict()) {
            return Optional.empty();
        }
        SyncSites sites = new SyncSites(s.settings().synchronous(), successor.placement());
        boolean hasStandby =
                others.stream()
                        .filter(
                                it ->
                                        !it.equals(successor)
                                                && !it.tags().nosync()
                                                && sites.allows(it))
                        .anyMatch(it -> status(it).running() && slowness(it).isEmpty());
        return hasStandby
                ? Optional.empty()
                : Optional.of(
                        successor.name()
                                + " would have no synchronous standby, so its commits would block in strict mode");
    }

    private long cost(Member member) {
        return backlog(member) + FETCH_FACTOR * behind(facts.walEnd(), status(member).lsn());
    }

    private long backlog(Member member) {
        return behind(facts.walEnd(), status(member).replayed());
    }

    private static long behind(Lsn end, Lsn position) {
        return Math.max(0, end.minus(position));
    }

    private PeerStatus status(Member member) {
        return Ballots.response(s, member.name()).orElseThrow();
    }
}
