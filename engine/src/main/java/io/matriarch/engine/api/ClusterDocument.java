package io.matriarch.engine.api;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HeldWal;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The response of {@code GET /cluster}. It is never parsed: {@code matriarchctl list} makes the
 * same record from the DCS keys.
 */
public record ClusterDocument(
        List<ClusterMember> members,
        @OmitEmpty boolean pause,
        Optional<Switchover> scheduledSwitchover,
        Optional<MaintenanceRun> maintenanceRun,
        String scope,
        @OmitEmpty Map<String, Long> walHeldBySlots) {
    /** A scheduled switchover, with its time in ISO 8601. */
    public record Switchover(String at, Optional<String> from, Optional<String> to) {
        static Optional<Switchover> of(FailoverRequest request) {
            return request.scheduledAt()
                    .map(
                            at ->
                                    new Switchover(
                                            IsoTime.text(at), request.leader(), request.target()));
        }
    }

    /** A leader without a member key is not listed. */
    public static ClusterDocument of(ClusterView view, Settings settings, String scope) {
        return new ClusterDocument(
                view.members().values().stream()
                        .filter(member -> !member.isBlank())
                        .map(member -> ClusterMember.of(member, view, settings))
                        .toList(),
                settings.pause(),
                view.failover().flatMap(Switchover::of),
                MaintenanceRunCodec.read(view),
                scope,
                HeldWal.of(view.status().optime(), view.status().slots(), settings).slots());
    }

    /** The address of the member's PostgreSQL; empty without a valid {@code conn_url}. */
    public static Optional<HostPort> address(Member member) {
        try {
            return member.connUrl().map(url -> HostPort.ofUrl(url, 5432));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
