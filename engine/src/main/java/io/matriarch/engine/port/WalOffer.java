package io.matriarch.engine.port;

import io.matriarch.engine.model.WalPosition;

/**
 * The request of a crashed leader that a standby fetches its WAL, in a crash handover.
 *
 * @param end the end of the leader's last complete record
 */
public record WalOffer(String leader, WalPosition end) {}
