package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.CrossSiteMode;
import io.matriarch.engine.model.GeneratedCluster;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.util.List;
import java.util.Optional;

/** Warns if the leader's site can hold the only copies of an acknowledged commit. */
final class CrossSiteChecks {
    private static final String SET_SITE =
            "set site in each member's configuration file, and restart the daemons"
                    + GeneratedCluster.USE_APPLY;

    private CrossSiteChecks() {}

    /** Explains blocked commits, if standbys are streaming but their sites are excluded. */
    static Optional<Finding> blockedByExclusion(Situation s, Finding blocked) {
        SyncSites sites = new SyncSites(s.settings().synchronous(), s.me().placement());
        List<String> excluded =
                s.local().status().orElseThrow().synchronous().streaming().stream()
                        .map(Standby::name)
                        .filter(s.cluster().members()::containsKey)
                        .filter(name -> !sites.allows(s.member(name)))
                        .sorted()
                        .toList();
        if (excluded.isEmpty()) {
            return Optional.empty();
        }
        CrossSiteMode mode = s.settings().synchronous().crossSite();
        CrossSiteMode relaxed =
                mode == CrossSiteMode.REMOTE_ONLY
                        ? CrossSiteMode.PREFER_REMOTE
                        : CrossSiteMode.PREFER_LOCAL;
        return Optional.of(
                blocked.withEvidence(
                                "%s in an allowed site; synchronous_cross_site: %s excludes %s"
                                        .formatted(
                                                blocked.evidence(),
                                                mode.key(),
                                                String.join(", ", excluded)))
                        .withRemedy(
                                "get a standby of an allowed site streaming, or let the other standbys acknowledge commits",
                                Commands.ctl(
                                        s,
                                        "edit-config",
                                        "-s",
                                        "synchronous_cross_site=" + relaxed.key())));
    }

    static Optional<Finding> check(Situation s) {
        CrossSiteMode mode = s.settings().synchronous().crossSite();
        boolean accepted = mode == CrossSiteMode.LOCAL_ONLY || mode == CrossSiteMode.PREFER_LOCAL;
        if (accepted
                || s.view().isEmpty()
                || !s.named()
                || !s.primary()
                || !SynchronousRules.isGuarded(s)) {
            return Optional.empty();
        }
        Finding finding =
                Finding.of(
                                ProblemCode.COMMITS_IN_ONE_SITE,
                                "the loss of the leader's site could lose acknowledged commits")
                        .about(s.me().name());
        Placement here = s.me().placement();
        if (here.site().isEmpty()) {
            return Optional.of(finding)
                    .filter(any -> mode != CrossSiteMode.ANY)
                    .map(
                            it ->
                                    it.withEvidence(
                                                    "the leader has no site, so synchronous_cross_site has no effect")
                                            .withRemedy(SET_SITE));
        }
        SyncState sync = s.cluster().sync();
        List<String> local =
                sync.voters().stream()
                        .filter(s.cluster().members()::containsKey)
                        .filter(name -> !s.member(name).placement().isOutside(here.site()))
                        .toList();
        boolean blocks =
                s.settings().synchronous().strict()
                        && (mode == CrossSiteMode.REMOTE_ONLY || local.isEmpty());
        boolean expectsRemote = mode != CrossSiteMode.ANY || s.cluster().sites().size() > 1;
        if (blocks || !expectsRemote || sync.voters().size() - local.size() > sync.quorum()) {
            return Optional.empty();
        }
        List<String> unplaced =
                local.stream().filter(name -> s.member(name).site().isEmpty()).toList();
        if (!unplaced.isEmpty()) {
            return Optional.of(
                    finding.withEvidence(
                                    "commits can be acknowledged by %s, whose site is not set"
                                            .formatted(String.join(", ", unplaced)))
                            .withRemedy(SET_SITE));
        }
        String evidence =
                local.isEmpty()
                        ? "commits wait for no standby"
                        : "the leader is in site %s, and commits can be acknowledged by %s in the same site"
                                .formatted(here.site().get(), String.join(", ", local));
        return Optional.of(withRemedy(s, finding.withEvidence(evidence), mode));
    }

    private static Finding withRemedy(Situation s, Finding finding, CrossSiteMode mode) {
        boolean prefersRemote =
                mode == CrossSiteMode.REMOTE_ONLY
                        || mode == CrossSiteMode.PREFER_REMOTE
                        || mode == CrossSiteMode.BALANCED
                                && s.settings().synchronousMode() == Settings.SynchronousMode.ON;
        return prefersRemote
                ? finding.withRemedy("start or repair a standby in another site")
                : finding.withRemedy(
                        "make commits wait for another site, or accept the risk with the value prefer_local",
                        Commands.ctl(
                                s, "edit-config", "-s", "synchronous_cross_site=prefer_remote"));
    }
}
