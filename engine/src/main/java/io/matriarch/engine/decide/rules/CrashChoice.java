package io.matriarch.engine.decide.rules;

/**
 * What a leader with {@code crash_handover} does after a crash. It hands over only if writes resume
 * sooner that way, and if nothing is lost that a restart would keep.
 */
public sealed interface CrashChoice {
    /** The leader gives its WAL and its lease to this member. */
    record HandOver(String successor, String reason) implements CrashChoice {}

    /** The leader runs crash recovery, and stays the leader. */
    record Recover(String reason) implements CrashChoice {}

    /** The choice needs the responses of other members. */
    record Ask(Check.Ask check) implements CrashChoice {}
}
