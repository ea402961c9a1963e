package io.matriarch.engine.decide.state;

import io.matriarch.spi.Version;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The progress of a bootstrap, by this member or by another one.
 *
 * @param initializing how far this member's own bootstrap has come
 * @param claim the version of the {@code /initialize} key that this daemon wrote
 * @param standingClaim an empty {@code /initialize} key for which no member is bootstrapping
 * @param unansweredAt when a member that may have data last failed to respond
 */
public record BootstrapMemory(
        Initializing initializing,
        Optional<Version> claim,
        Optional<StandingClaim> standingClaim,
        OptionalLong unansweredAt) {

    /** The state of a daemon that has just started. */
    public static final BootstrapMemory START =
            new BootstrapMemory(
                    Initializing.NO, Optional.empty(), Optional.empty(), OptionalLong.empty());

    /** The stages of this member's own bootstrap. */
    public enum Initializing {
        NO,
        /** This member owns the {@code /initialize} key, and initdb has not ended. */
        CLAIMED,
        /** PostgreSQL is running, and the cluster's keys are not written yet. */
        READY,
        FAILED
    }

    /** The version of an empty {@code /initialize} key, and when it was first seen. */
    public record StandingClaim(Version version, long since) {}

    public BootstrapMemory withInitializing(Initializing value) {
        return new BootstrapMemory(value, claim, standingClaim, unansweredAt);
    }

    public BootstrapMemory withStandingClaim(Optional<StandingClaim> value) {
        return new BootstrapMemory(initializing, claim, value, unansweredAt);
    }

    public BootstrapMemory withUnansweredAt(OptionalLong value) {
        return new BootstrapMemory(initializing, claim, standingClaim, value);
    }

    /** This daemon has written the empty {@code /initialize} key with this version. */
    public BootstrapMemory withClaim(Version version) {
        return new BootstrapMemory(
                Initializing.CLAIMED, Optional.of(version), standingClaim, unansweredAt);
    }
}
