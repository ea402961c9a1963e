package io.matriarch.engine.model;

/**
 * What a leader publishes in {@code /status} when it releases its lease in a crash handover.
 *
 * @param term the number of the leader's term
 * @param successor the member that has all WAL of the leader
 * @param end the final position: the end of the leader's last complete record
 */
public record CrashRelease(long term, String leader, String successor, WalPosition end) {}
