package io.matriarch.engine.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the leader last wrote about its WAL.
 *
 * @param optime last known WAL position of the leader; zero when unknown
 * @param slots slot name to position
 * @param retainSlots slots of members that vanished lately
 * @param followedSite URL of the site that the cluster follows, or did: it stays until a primary
 *     writes its status
 * @param releasedTerm the term whose leader stopped writing and released the lease; zero while the
 *     status is that of a running leader
 * @param floor published in synchronous mode
 * @param currentSite the site of the last leader that had one
 * @param logicalSlots what a successor needs for the logical consumers
 * @param unfenced a copy from the term, for members that never read the key of that leader
 * @param finalPosition present from a handover until a second member has reached it
 * @param archive published by a primary that archives its WAL
 */
public record ClusterStatus(
        Lsn optime,
        Map<String, Lsn> slots,
        List<String> retainSlots,
        Optional<String> followedSite,
        long releasedTerm,
        Optional<Floor> floor,
        Optional<String> currentSite,
        LogicalSlots logicalSlots,
        Optional<Unfenced> unfenced,
        Optional<FinalPosition> finalPosition,
        Optional<ArchiveProgress> archive) {

    /** The leader of this term has turned its fencing off for maintenance mode. */
    public record Unfenced(long term, String leader) {}

    public static final ClusterStatus NONE = new ClusterStatus(Lsn.ZERO, Map.of(), List.of());

    public ClusterStatus {
        slots = java.util.Collections.unmodifiableMap(new TreeMap<>(slots));
        retainSlots = retainSlots.stream().sorted().toList();
    }

    /** Of a cluster that follows no other site. */
    public ClusterStatus(Lsn optime, Map<String, Lsn> slots, List<String> retainSlots) {
        this(
                optime,
                slots,
                retainSlots,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                LogicalSlots.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public ClusterStatus withRetainSlots(List<String> names) {
        return new ClusterStatus(
                optime,
                slots,
                names,
                followedSite,
                releasedTerm,
                floor,
                currentSite,
                logicalSlots,
                unfenced,
                finalPosition,
                archive);
    }

    /** The same with these, where they are newer. */
    public ClusterStatus withSlots(Map<String, Lsn> newer) {
        Map<String, Lsn> all = new TreeMap<>(slots);
        newer.forEach((name, position) -> all.merge(name, position, Lsn::max));
        return new ClusterStatus(
                optime,
                all,
                retainSlots,
                followedSite,
                releasedTerm,
                floor,
                currentSite,
                logicalSlots,
                unfenced,
                finalPosition,
                archive.map(
                        it -> it.advancedTo(newer.getOrDefault(ArchiveProgress.SLOT, Lsn.ZERO))));
    }

    public ClusterStatus withOptime(Lsn position) {
        return new ClusterStatus(
                position,
                slots,
                retainSlots,
                followedSite,
                releasedTerm,
                floor,
                currentSite,
                logicalSlots,
                unfenced,
                finalPosition,
                archive);
    }

    /** The status that a leader leaves behind in a clean handover. */
    public ClusterStatus releasedIn(long term) {
        return new ClusterStatus(
                optime,
                slots,
                retainSlots,
                followedSite,
                term,
                floor,
                currentSite,
                logicalSlots,
                unfenced,
                finalPosition,
                archive);
    }

    /** The same status with another floor. */
    public ClusterStatus withFloor(Optional<Floor> next) {
        return new ClusterStatus(
                optime,
                slots,
                retainSlots,
                followedSite,
                releasedTerm,
                next,
                currentSite,
                logicalSlots,
                unfenced,
                finalPosition,
                archive);
    }

    /** The same status after a handover. */
    public ClusterStatus withFinalPosition(FinalPosition release) {
        return new ClusterStatus(
                optime,
                slots,
                retainSlots,
                followedSite,
                releasedTerm,
                floor,
                currentSite,
                logicalSlots,
                unfenced,
                Optional.of(release),
                archive);
    }

    /** The same status after the leader has left maintenance mode. */
    public ClusterStatus fenced() {
        return new ClusterStatus(
                optime,
                slots,
                retainSlots,
                followedSite,
                releasedTerm,
                floor,
                currentSite,
                logicalSlots,
                Optional.empty(),
                finalPosition,
                archive);
    }
}
