package io.matriarch.engine.model;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys that decide who may be elected, as a member has read them while there was no leader.
 * They can be newer than its {@link Term}, and a restore of the DCS can take them away.
 *
 * @param term the number of the term that they belong to; a higher number replaces them
 * @param sync the {@code /sync} key
 * @param failsafe the names in the {@code /failsafe} key
 */
public record SavedKeys(long term, SyncState sync, Set<String> failsafe) {
    public SavedKeys {
        failsafe = Collections.unmodifiableSortedSet(new TreeSet<>(failsafe));
    }
}
