package io.matriarch.engine.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What is wrong in a cluster, who leads it and why, and who could take over, as one member knows
 * it.
 *
 * @param scope the cluster
 * @param by the member that tells
 * @param age of what it knows of the cluster; absent if it has never seen it
 * @param storeAnswers else everything is told from memory
 * @param paused maintenance mode is on
 * @param problems what is wrong in the cluster now, the most urgent first
 * @param leader absent while nobody leads
 * @param prospects of the other members, by name
 * @param ifLeaderDies what would come next
 * @param ifPostgresCrashes empty unless the leader tells, and runs the primary
 * @param ifStoreIsSilent what comes, or would come, of that; one sentence
 * @param ifSiteIsLost empty without sites or without a leader
 * @param othersWithVirtualIp the other members that have reported the virtual IP address
 */
public record Explanation(
        String scope,
        String by,
        Optional<Duration> age,
        boolean storeAnswers,
        boolean paused,
        List<Problem> problems,
        Optional<Leadership> leader,
        List<Prospect> prospects,
        Succession ifLeaderDies,
        Optional<Crash> ifPostgresCrashes,
        String ifStoreIsSilent,
        Optional<SiteLosses> ifSiteIsLost,
        List<String> othersWithVirtualIp) {
    public Explanation {
        problems = List.copyOf(problems);
        prospects = List.copyOf(prospects);
    }

    /**
     * Who leads.
     *
     * @param since when it began to take writes, as far as this is known
     * @param rule by which it came to lead; 0 if this member does not know
     * @param because what that rule says, or who knows; one sentence
     */
    public record Leadership(String name, Optional<Instant> since, int rule, String because) {}

    /**
     * Whether a member could take over.
     *
     * @param first it is one of those who would
     * @param missing bytes of what the leader wrote that it has not received; absent if not known
     * @param timeline 0 if it is not known
     * @param reasons why it would not take over; none if it would
     * @param warning what speaks against it, though the settings allow it to lead
     */
    public record Prospect(
            String name,
            boolean first,
            OptionalLong missing,
            int timeline,
            List<Reason> reasons,
            Optional<Reason> warning) {
        public Prospect {
            reasons = List.copyOf(reasons);
        }

        /** It could, though another one may go first. */
        public boolean eligible() {
            return reasons.stream().allMatch(Reason::yields);
        }
    }

    /**
     * What would follow a crash of the primary.
     *
     * @param walBytes how much WAL its crash recovery would replay
     * @param successor the member that it would hand over to; empty if it would recover in place
     */
    public record Crash(long walBytes, Optional<String> successor, String sentence) {}

    /**
     * What follows the loss of a leader.
     *
     * @param successors any of these, whoever is fastest; none if nobody would take over
     * @param atRisk bytes of WAL that they lack; absent if not known
     * @param within the longest time until one of them takes writes
     * @param sentence all of that for people
     */
    public record Succession(
            List<String> successors, OptionalLong atRisk, Duration within, String sentence) {
        public Succession {
            successors = List.copyOf(successors);
        }
    }
}
