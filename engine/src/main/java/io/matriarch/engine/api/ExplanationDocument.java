package io.matriarch.engine.api;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.SiteLosses;
import io.matriarch.engine.port.VirtualIpState;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The response of {@code GET /explain}. {@link Explanation} describes the values.
 *
 * @param toldBy the member that responds
 * @param storeAnswers whether the DCS is reachable
 * @param backups absent unless the leader responds
 * @param problems absent if the member runs a release without problem checks
 */
public record ExplanationDocument(
        String scope,
        @Required String toldBy,
        Optional<Boolean> storeAnswers,
        Optional<Number> secondsOld,
        boolean pause,
        String status,
        Optional<List<Problem>> problems,
        Optional<Leader> leader,
        Optional<Failover> ifLeaderIsLost,
        Optional<Explanation.Crash> ifPostgresCrashes,
        String ifStoreIsSilent,
        Optional<Sites> ifSiteIsLost,
        List<CandidateStatus> members,
        Optional<BackupsDocument> backups,
        Optional<VirtualIp> virtualIp,
        @OmitEmpty List<String> hints) {
    /** The leader, and the rule that made it the leader. */
    public record Leader(
            String name, Optional<String> since, @OmitEmpty long rule, String because) {}

    /** What would follow the loss of the leader. */
    public record Failover(
            List<String> successors,
            OptionalLong bytesAtRisk,
            Optional<Number> withinSeconds,
            String sentence) {}

    /** The virtual IP address, and the responding members whose hosts have it. */
    public record VirtualIp(String address, List<String> members) {}

    /** What would follow the loss of each site. */
    public record Sites(List<SiteLosses.Loss> sites, @OmitEmpty String assumption) {}

    public static ExplanationDocument of(
            Explanation source,
            Optional<BackupsDocument> backups,
            Optional<VirtualIpState> virtualIp,
            List<String> hints) {
        Explanation.Succession next = source.ifLeaderDies();
        Optional<Number> within = Optional.of(seconds(next.within()));
        return new ExplanationDocument(
                source.scope(),
                source.by(),
                Optional.of(source.storeAnswers()),
                source.age().map(ExplanationDocument::seconds),
                source.paused(),
                ProblemCodec.status(source.problems()),
                Optional.of(source.problems()),
                source.leader().map(ExplanationDocument::toLeader),
                Optional.of(
                        new Failover(next.successors(), next.atRisk(), within, next.sentence())),
                source.ifPostgresCrashes(),
                source.ifStoreIsSilent(),
                source.ifSiteIsLost().map(it -> new Sites(it.sites(), it.assumption())),
                source.prospects().stream().map(CandidateStatus::of).toList(),
                backups,
                virtualIp.map(own -> toVirtualIp(own, source)),
                hints);
    }

    private static VirtualIp toVirtualIp(VirtualIpState own, Explanation source) {
        Stream<String> self = Stream.of(source.by()).filter(any -> own.present());
        return new VirtualIp(
                own.address(),
                Stream.concat(self, source.othersWithVirtualIp().stream()).sorted().toList());
    }

    private static Leader toLeader(Explanation.Leadership leader) {
        Optional<String> since =
                leader.since().map(at -> IsoTime.text(at.atOffset(ZoneOffset.UTC)));
        return new Leader(leader.name(), since, leader.rule(), leader.because());
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1000.0;
    }
}
