package io.matriarch.engine.simulation;

import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.FencingPort;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.StateFilePort;

/** The simulator has one object for the four ports, so that a test can wrap them together. */
interface PostgresPort extends ObservationPort, ActionPort, FencingPort, StateFilePort {
    default PostgresPorts ports() {
        return new PostgresPorts(this, this, this, this);
    }
}
