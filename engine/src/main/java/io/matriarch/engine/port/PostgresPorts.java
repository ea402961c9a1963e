package io.matriarch.engine.port;

/**
 * The HA loop's interfaces to the local PostgreSQL. Calls come from the loop's thread and return
 * immediately. Results arrive on that thread.
 */
public record PostgresPorts(
        ObservationPort observation,
        ActionPort actions,
        FencingPort fencing,
        StateFilePort files) {}
