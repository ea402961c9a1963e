package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.CascadeFallback;
import io.matriarch.engine.decide.rules.ElectionReports;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Retries;
import io.matriarch.engine.decide.rules.Rewinds;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.util.List;
import java.util.Optional;

/**
 * Another member holds the lease. A standby that has diverged from it is stopped here (833, 835),
 * and then rewound in the state {@link Stopped}.
 */
final class Following {

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(821, "The leader key names this member, but the last renewal was rejected: renew again",
            Situation::named,
            s -> say(s, "not promoting because failed to update leader lock in DCS").renew()),
        Maintenance.KEEP_PRIMARY_WITHOUT_LEASE,
        rule(832, "The leader key names a member that a later leader has replaced, as after a restore of the DCS: do not follow it",
            Upstreams::isLeaderSuperseded,
            s -> say(s, "not following " + s.cluster().leader().orElseThrow() + ", because " + s.term().orElseThrow().leader() + " has led since; the DCS may have been restored").lookAgainSoon()),
        WalOffers.FETCH,
        rule(833, "The standby is not streaming and may have diverged from the leader: compare their timelines",
            s -> mayHaveDiverged(s) && Rewinds.isCheckDue(s), Rewinds::check).unlessInMaintenance(),
        rule(834, "The standby has diverged, and neither a rewind nor an automatic reinitialization is enabled: report it",
            s -> hasDiverged(s) && !s.me().usePgRewind() && !s.me().removeOnDivergedTimelines(),
            s -> say(s, "this standby is not streaming: " + Rewinds.advice(s))).unlessInMaintenance(),
        rule(835, "The standby has diverged and use_pg_rewind is on: stop it for pg_rewind",
            s -> hasDiverged(s) && s.due() && s.me().usePgRewind(), Rewinds::stop).unlessInMaintenance(),
        rule(836, "The standby has diverged and remove_data_directory_on_diverged_timelines is on: reinitialize it",
            s -> hasDiverged(s) && s.due() && s.me().removeOnDivergedTimelines(),
            Rewinds::reinitialize).unlessInMaintenance(),
        rule(837, "The standby follows the wrong upstream: change it",
            s -> hasWrongUpstream(s) && !Retries.waits(s, follow(s)),
            Following::changeUpstream),
        rule(838, "The standby's upstream could not be changed: wait before the next attempt",
            Following::hasWrongUpstream, s -> say(s, Retries.story(s)).lookAgainSoon()),
        rule(839, "The standby follows the leader: no action",
            s -> say(s, noAction(s)).lookAgainAfter(CascadeFallback.nextCycle(s))));
    // spotless:on

    private Following() {}

    /**
     * In a standby cluster, equal timeline numbers prove nothing: both clusters may have used one.
     */
    private static boolean mayHaveDiverged(Situation s) {
        int timeline = s.leaderMember().map(Member::timeline).orElse(0);
        boolean suspect =
                StandbyCluster.allowsWrites(s)
                        ? !s.streaming() && timeline != s.myTimeline()
                                || ElectionReports.isOnAbandonedBranch(s)
                        : !s.streaming() && Rewinds.hasSource(s);
        return suspect && !s.primary() && timeline > 0 && Upstreams.origin(s).isPresent();
    }

    private static boolean hasDiverged(Situation s) {
        return Rewinds.isNeeded(s) && mayHaveDiverged(s);
    }

    private static boolean hasWrongUpstream(Situation s) {
        Optional<Upstream> wanted = Upstreams.wanted(s);
        return (wanted.isPresent() || s.me().tags().nostream())
                && !Upstreams.sameServer(s.local().upstream(), wanted);
    }

    private static PostgresAction follow(Situation s) {
        return new PostgresAction.Follow(Upstreams.wanted(s));
    }

    private static Move changeUpstream(Situation s) {
        Optional<String> why =
                Upstreams.wanted(s).flatMap(next -> CascadeFallback.explain(s, next));
        return say(s, why.orElseGet(() -> noAction(s))).start(follow(s));
    }

    private static String noAction(Situation s) {
        return "no action. I am ("
                + s.me().name()
                + "), a secondary, and following a "
                + (StandbyCluster.allowsWrites(s) ? "leader (" : "standby leader (")
                + s.leaderMember().map(Member::name).orElse("")
                + ")";
    }
}
