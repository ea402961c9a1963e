package io.matriarch.engine.decide;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Reason;
import java.util.Optional;

/** Whether this member may lead at all, whatever the others are. */
final class Fitness {
    private Fitness() {}

    /**
     * Why it must not.
     *
     * @param checkLag it may lack no more than the limit of what the last leader has published
     */
    static Optional<Reason> obstacle(Situation s, Votes votes, boolean checkLag) {
        Lsn mine = s.myPosition();
        Lsn optime = s.cluster().status().optime();
        int timeline = s.cluster().timeline();
        Reasons why = Reasons.mine(s);
        if (votes.isExcluded()) {
            return Optional.of(
                    why.asynchronous(
                            "this member is not a synchronous standby; the /sync key lists "
                                    + Reasons.list(votes.names()),
                            votes.names()));
        }
        // What nobody had confirmed was not acknowledged: a voter may lack any amount of it.
        if (checkLag
                && !s.followsOtherSite()
                && !votes.count()
                && optime.minus(mine) > s.settings().maximumLagOnFailover()) {
            return Optional.of(
                    why.lag("My wal position exceeds maximum replication lag", optime, mine));
        }
        if (s.checksTimelines() && s.myTimeline() == 0) {
            return Optional.of(why.noTimeline("Can not figure out my timeline"));
        }
        return s.checksTimelines() && s.myTimeline() < timeline
                ? Optional.of(
                        why.timeline(
                                "My timeline "
                                        + s.myTimeline()
                                        + " is behind last known cluster timeline "
                                        + timeline,
                                s.myTimeline(),
                                timeline))
                : Optional.empty();
    }
}
