package io.matriarch.engine.model;

import java.util.List;
import java.util.Optional;

/**
 * The {@code sync} key.
 *
 * @param leader who manages it; empty means synchronous mode is not active
 * @param voters names in {@code sync_standby}
 * @param quorum 0 outside quorum mode
 */
public record SyncState(Optional<String> leader, List<String> voters, int quorum) {
    public static final SyncState NONE = new SyncState(Optional.empty(), List.of(), 0);

    public SyncState {
        voters = voters.stream().sorted().toList();
    }

    public boolean isEmpty() {
        return leader.isEmpty();
    }

    public boolean isVoter(String name) {
        return voters.stream().anyMatch(voter -> voter.equalsIgnoreCase(name));
    }

    /** Whether the member is the leader or one of the standbys. */
    public boolean names(String member) {
        return isVoter(member) || leader.filter(member::equalsIgnoreCase).isPresent();
    }
}
