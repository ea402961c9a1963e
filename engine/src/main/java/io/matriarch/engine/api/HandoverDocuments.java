package io.matriarch.engine.api;

import io.matriarch.engine.model.WalPosition;

/** The requests of a crash handover. The nonce is the random value of one offer. */
public final class HandoverDocuments {
    private HandoverDocuments() {}

    /** {@code POST /handover}. */
    public record Offer(
            @Required String leader,
            @Required WalPosition end,
            @Required String nonce,
            String proof) {}

    /** {@code POST /handover-wal}. */
    public record Read(
            @Required String nonce,
            @Required String segment,
            @Required long offset,
            @Required long length,
            String proof) {}
}
