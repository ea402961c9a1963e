package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Settings.Synchronous;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Which standbys commits could wait for, and why others may not be waited for. */
public final class SyncCandidates {
    private static final String OPTS_OUT = "has asked not to be synchronous";

    private static final List<String> STATES = List.of("async", "potential", "quorum", "sync");

    private static final Set<MemberState> RUNNING_OR_STARTING =
            EnumSet.of(
                    MemberState.RUNNING,
                    MemberState.STARTING,
                    MemberState.RESTARTING,
                    MemberState.CREATING_REPLICA);

    private final Situation s;
    private final Synchronous settings;
    private final SyncSites sites;
    private final List<Standby> streaming;
    private final Map<String, String> unfit = new TreeMap<>();

    public SyncCandidates(Situation situation) {
        this.s = situation;
        this.settings = situation.settings().synchronous();
        this.sites = new SyncSites(settings, situation.me().placement());
        this.streaming = situation.local().status().orElseThrow().synchronous().streaming();
    }

    private record Candidate(Member member, Standby standby) {
        HostDefect.Severity defect() {
            return HostDefect.severity(member);
        }
    }

    /** Names of the fit, the best first. */
    public List<String> fit() {
        List<Candidate> fit = new ArrayList<>();
        for (Standby standby : streaming) {
            Optional<Member> member = member(standby.name());
            Optional<String> obstacle = obstacle(standby, member);
            if (obstacle.isEmpty()) {
                fit.add(new Candidate(member.orElseThrow(), standby));
            } else {
                unfit.put(standby.name(), obstacle.get());
            }
        }
        fit.sort(
                Comparator.comparing((Candidate c) -> isUnreachable(c.member()))
                        .thenComparing(c -> c.member().tags().nofailover())
                        .thenComparing(c -> HostDefect.keepsClientsOut(c.member()))
                        .thenComparing(c -> -c.member().tags().syncPriority())
                        .thenComparing(Candidate::defect)
                        .thenComparing(c -> -STATES.indexOf(c.standby().state()))
                        .thenComparing(c -> c.standby().reached(), Comparator.reverseOrder())
                        .thenComparing(c -> c.member().name()));
        List<String> names = new ArrayList<>();
        for (Member member : sites.select(fit.stream().map(Candidate::member).toList())) {
            // Quorum mode lists all of these, so an unreachable one may only fill a missing place.
            if (isUnreachable(member) && names.size() >= settings.nodeCount()) {
                unfit.put(member.name(), "has a daemon that does not respond");
            } else {
                names.add(member.name());
            }
        }
        return names;
    }

    /** Whether a member that commits could wait for is running or starting, by its member key. */
    public boolean isAnyExpected() {
        return s.cluster().members().values().stream()
                .filter(member -> !member.name().equals(s.me().name()))
                .filter(member -> !member.tags().nosync() && sites.allows(member))
                .filter(member -> Cascade.usableUpstream(s.cluster(), member).isEmpty())
                .flatMap(member -> MemberState.parse(member.state()).stream())
                .anyMatch(RUNNING_OR_STARTING::contains);
    }

    private boolean isUnreachable(Member member) {
        return s.memory().synchrony().reachability().isUnreachable(member.name());
    }

    /**
     * For the log: {@code "b is 9 bytes behind, c has stopped confirming WAL"}; empty text if all
     * are fit.
     */
    String unfit() {
        return String.join(
                ", ", unfit.entrySet().stream().map(e -> e.getKey() + " " + e.getValue()).toList());
    }

    /** What is wrong with that standby, if commits cannot wait for it. */
    public Optional<String> whyUnfit(String name) {
        return streaming.stream()
                .filter(standby -> standby.name().equalsIgnoreCase(name))
                .findFirst()
                .map(standby -> obstacle(standby, member(standby.name())))
                .orElse(Optional.of("is not streaming from " + s.me().name()))
                .map(
                        why ->
                                why.equals(OPTS_OUT)
                                        ? why
                                                + " (it has the nosync tag, is about to stop, or has lost WAL)"
                                        : why);
    }

    private Optional<Member> member(String name) {
        return s.cluster().members().values().stream()
                .filter(m -> m.name().equalsIgnoreCase(name))
                .findFirst();
    }

    private Optional<String> obstacle(Standby standby, Optional<Member> known) {
        if (known.isEmpty() || known.get().name().equals(s.me().name())) {
            return Optional.of("is not a cluster member");
        }
        Member member = known.get();
        if (!member.isRunning()) {
            return Optional.of("is in the state \"" + member.state() + "\"");
        }
        if (member.tags().nosync()) {
            // A daemon also publishes this tag by itself, such as before a planned stop.
            return Optional.of(OPTS_OUT);
        }
        if (!sites.allows(member)) {
            return Optional.of(
                    "is excluded by synchronous_cross_site: " + settings.crossSite().key());
        }
        if (standby.reached().isZero()) {
            return Optional.of("has not reported its WAL position");
        }
        Optional<String> upstream = Cascade.usableUpstream(s.cluster(), member).map(Member::name);
        if (upstream.isPresent()) {
            return Optional.of("is configured to replicate from " + upstream.get());
        }
        long behind = furthest().minus(standby.reached());
        if (settings.maximumLag() > 0 && behind > settings.maximumLag()) {
            return Optional.of("is " + behind + " bytes behind");
        }
        return s.memory().synchrony().isSilent(standby.name(), settings.patience(), s.localAt())
                ? Optional.of("has stopped confirming WAL")
                : Optional.empty();
    }

    /** The best standby's position, or the own one if there is only one. */
    private Lsn furthest() {
        return streaming.size() > 1
                ? streaming.stream().map(Standby::reached).max(Lsn::compareTo).orElseThrow()
                : s.myPosition();
    }
}
