package io.matriarch.engine.port;

import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Tags;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the local configuration, merged with the dynamic one, says to the engine.
 *
 * @param name the member
 * @param scope the cluster
 * @param connUrl published
 * @param apiUrl published
 * @param proxyUrl published, if there is a pooler
 * @param tags published
 * @param bootstrap {@code bootstrap.dcs} as it is written; empty if this member may not bootstrap
 * @param newCluster the first dynamic configuration of a cluster that this member creates
 * @param usePgRewind a former primary may be rewound
 * @param removeOnDivergedTimelines it may be wiped instead
 * @param removeOnRewindFailure it may be wiped after a failed rewind
 * @param copiesWithoutLeader a method of making replicas needs nobody to copy from
 * @param unkept settings that protect data, are on, and cannot be kept here: a member with one
 *     neither founds nor takes over a cluster
 * @param configuredMembers the other members that the configuration names, each with a URL at which
 *     {@link PeerPort#probe} gets a response if its daemon runs
 * @param walTransferObstacle why this daemon could not send WAL in a crash handover
 * @param hasVirtualIp clients reach the primary at an address that moves with that role
 */
public record MemberOptions(
        String name,
        String scope,
        String connUrl,
        String apiUrl,
        Optional<String> proxyUrl,
        Tags tags,
        Optional<Map<String, Object>> bootstrap,
        Optional<Map<String, Object>> newCluster,
        boolean usePgRewind,
        boolean removeOnDivergedTimelines,
        boolean removeOnRewindFailure,
        boolean copiesWithoutLeader,
        List<String> unkept,
        Map<String, String> configuredMembers,
        Placement placement,
        Optional<String> walTransferObstacle,
        boolean hasVirtualIp) {}
