package io.matriarch.engine.shell;

import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;

/** The HA loop's interfaces to the outside. */
record Ports(
        MemberOptions.Source options,
        Scheduler scheduler,
        StorePort dcs,
        PostgresPorts postgres,
        PeerPort peers,
        Journal journal) {}
