package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Explanation.Succession;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SiteLosses;
import io.matriarch.engine.model.SiteLosses.Loss;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.spi.StoreReport.Server;
import java.util.List;
import java.util.Optional;

/**
 * Says what the loss of each site would cost. The election's own rules say who would take over.
 *
 * @param voters of embedded Raft; empty if they are unknown
 */
record SiteOutlook(
        Situation here, ClusterView cluster, List<Problem> problems, List<Server> voters) {

    Optional<SiteLosses> losses() {
        if (cluster.sites().isEmpty()
                || cluster.isUnlocked()
                || here.view().isEmpty()
                || outlook().hasNoPrimary()) {
            return Optional.empty();
        }
        return Optional.of(
                new SiteLosses(cluster.sites().stream().map(this::loss).toList(), assumption()));
    }

    private Loss loss(String site) {
        Member leader = cluster.leaderMember().orElseThrow();
        boolean losesLeader = isIn(leader, site);
        long left =
                voters.stream()
                        .filter(
                                voter ->
                                        voter.trouble().isEmpty()
                                                && !siteOf(voter).equals(Optional.of(site)))
                        .count();
        boolean needsLease = losesLeader || !here.settings().pause();
        if (needsLease && !voters.isEmpty() && left <= voters.size() / 2) {
            return outage(
                    site,
                    "embedded Raft would have only %d of its %d voters, so no member could lead"
                            .formatted(left, voters.size()));
        }
        if (!losesLeader) {
            return ledBy(site, List.of(leader.name()), leader.name() + " would remain the leader");
        }
        List<Explanation.Prospect> prospects =
                Foresight.prospectsWithout(site, here, cluster, problems);
        Succession next = outlook().withoutLeader(prospects);
        if (next.successors().isEmpty()) {
            String why =
                    prospects.stream()
                            .flatMap(it -> it.reasons().stream())
                            .map(Reason::sentence)
                            .findFirst()
                            .orElse("all members are in this site");
            return outage(site, "no member would take over: " + why);
        }
        return ledBy(
                site,
                next.successors(),
                "%s would take over %s. %s"
                        .formatted(
                                Outlook.either(next.successors()),
                                outlook().within(next.within().toSeconds() + " s"),
                                outlook().lossAtCurrentLag(next.atRisk())));
    }

    private static Loss outage(String site, String outcome) {
        return new Loss(site, List.of(), false, sentence(site, outcome));
    }

    private Loss ledBy(String site, List<String> leaders, String outcome) {
        Settings.Synchronous settings = here.settings().synchronous();
        if (settings.mode() == SynchronousMode.OFF
                || leaders.stream().allMatch(leader -> hasStandby(leader, site))) {
            return new Loss(site, leaders, !here.followsOtherSite(), sentence(site, outcome));
        }
        String commits =
                ". No remaining standby could be synchronous, so commits would "
                        + (settings.strict() ? "block" : "be asynchronous");
        return new Loss(site, leaders, !settings.strict(), sentence(site, outcome + commits));
    }

    private boolean hasStandby(String leader, String lostSite) {
        SyncSites sites =
                new SyncSites(
                        here.settings().synchronous(), cluster.members().get(leader).placement());
        return cluster.members().values().stream()
                .filter(it -> !it.name().equals(leader) && !isIn(it, lostSite))
                .filter(
                        it ->
                                cluster.isInService(it.name())
                                        && !it.tags().nosync()
                                        && !it.tags().nostream())
                .filter(
                        it ->
                                Cascade.usableUpstream(cluster, it)
                                        .filter(
                                                from ->
                                                        !from.name().equals(leader)
                                                                && !isIn(from, lostSite))
                                        .isEmpty())
                .anyMatch(sites::allows);
    }

    /** A witness has no member key, so its site is not known. */
    private String assumption() {
        if (voters.isEmpty()) {
            return "This assumes that the DCS keeps its quorum without the lost site";
        }
        List<String> unplaced =
                voters.stream()
                        .filter(voter -> voter.trouble().isEmpty() && siteOf(voter).isEmpty())
                        .map(Server::address)
                        .toList();
        return unplaced.isEmpty()
                ? ""
                : "This assumes that these Raft voters are outside the lost site: "
                        + String.join(", ", unplaced);
    }

    private Optional<String> siteOf(Server voter) {
        return cluster.members().values().stream()
                .map(Member::placement)
                .filter(
                        it ->
                                it.raftAddress()
                                        .filter(voter.address()::equalsIgnoreCase)
                                        .isPresent())
                .findFirst()
                .flatMap(Placement::site);
    }

    private Outlook outlook() {
        return new Outlook(here, cluster, problems);
    }

    private static boolean isIn(Member member, String site) {
        return member.placement().isIn(Optional.of(site));
    }

    private static String sentence(String site, String outcome) {
        return "If site " + site + " were lost, " + outcome;
    }
}
