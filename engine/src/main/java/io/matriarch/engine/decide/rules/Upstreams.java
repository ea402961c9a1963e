package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.util.List;
import java.util.Optional;

/** The servers that this member replicates from and takes base backups from. */
public final class Upstreams {

    private Upstreams() {}

    /**
     * The server to stream from; empty with the tag {@code nostream}, or without another leader.
     */
    public static Optional<Upstream> wanted(Situation s) {
        return s.me().tags().nostream() ? Optional.empty() : origin(s);
    }

    /** The server whose WAL this member replays, whether it streams or reads the archive. */
    public static Optional<Upstream> origin(Situation s) {
        return CascadeFallback.upstream(s)
                .or(s::leaderMember)
                .filter(any -> !isLeaderSuperseded(s))
                .or(() -> Failsafe.leader(s))
                .filter(m -> !m.name().equals(s.me().name()))
                .flatMap(m -> m.connUrl().map(url -> new Upstream(m.name(), url)));
    }

    /**
     * A restored DCS can name a leader that a later one has replaced. No member follows that
     * leader, or gives up WAL for it. A leader that was elected without knowing the later term
     * renumbers its own.
     */
    public static boolean isLeaderSuperseded(Situation s) {
        Optional<Term> theirs = s.leaderMember().flatMap(Member::term);
        if (!s.namesOtherLeader() || theirs.isEmpty()) {
            return false;
        }
        // A primary may have adopted the later term. A standby has yet to begin its own.
        boolean primary = s.leaderMember().orElseThrow().isPrimary();
        return s.term()
                .filter(
                        own ->
                                own.systemId().equals(theirs.get().systemId())
                                        && !s.cluster().isLeader(own.leader()))
                .filter(own -> primary || own.isNewerThan(theirs.get()))
                .isPresent();
    }

    /** Compares host and port. The database in the URL does not matter. */
    public static boolean sameServer(Optional<Upstream> a, Optional<Upstream> b) {
        return a.map(u -> address(u.connUrl())).equals(b.map(u -> address(u.connUrl())));
    }

    private static String address(String connUrl) {
        int start = connUrl.indexOf("://") + 3;
        int slash = connUrl.indexOf('/', start);
        return slash < 0 ? connUrl.substring(start) : connUrl.substring(start, slash);
    }

    /** Starts the stopped server as a standby. */
    public static Move startStandby(Situation s, Optional<Upstream> upstream, String message) {
        return say(s, message)
                .start(new PostgresAction.StartStandby(upstream, s.startTimeout(), startTitle(s)));
    }

    private static String startTitle(Situation s) {
        if (s.local().state().isFailure()) {
            return "restarting after failure";
        }
        return s.handover().isPresent() ? "starting after demotion" : "starting as a standby";
    }

    /** The upstream after a base backup, where the replication slot is created too. */
    public static Upstream afterClone(Situation s, Member leader) {
        return wanted(s)
                .orElseGet(() -> new Upstream(leader.name(), leader.connUrl().orElseThrow()));
    }

    /** The leader, if this member may take a base backup under it. */
    public static Optional<Member> cloneableLeader(Situation s) {
        return s.leaderMember()
                .filter(
                        leader ->
                                leader.connUrl().isPresent()
                                        && SyncKey.allowsBaseBackupFrom(s, leader));
    }

    /**
     * A running member with the tag {@code clonefrom}, or else the leader. Either one in this
     * member's site goes first. The choice changes over time, so that a broken source is not chosen
     * for ever.
     */
    public static Member cloneSource(Situation s, Member leader) {
        List<Member> tagged =
                s.cluster().members().values().stream()
                        .filter(
                                m ->
                                        m.tags().clonefrom()
                                                && m.isRunning()
                                                && m.connUrl().isPresent())
                        .filter(
                                m ->
                                        !m.name().equals(s.me().name())
                                                && !m.name().equals(leader.name()))
                        .toList();
        Placement here = s.me().placement();
        List<Member> local = tagged.stream().filter(m -> here.isIn(m.site())).toList();
        List<Member> sources = local.isEmpty() && !here.isIn(leader.site()) ? tagged : local;
        return sources.isEmpty() || !SyncKey.allowsBaseBackupFromStandby(s, leader)
                ? leader
                : sources.get(Math.floorMod(s.now() / 1_000_000_000L, sources.size()));
    }
}
