package io.matriarch.engine.shell;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import java.util.function.BooleanSupplier;

/** The HA loop's interfaces to the outside. */
record Ports(
        EffectiveConfig startupConfig,
        BooleanSupplier forcesPause,
        Scheduler scheduler,
        StorePort dcs,
        PostgresPorts postgres,
        PeerPort peers,
        Journal journal) {}
