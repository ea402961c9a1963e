package io.matriarch.planted.engine.shell;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;

/** Breaks each rule for the HA loop. */
record HoldsPolicy(Loop loop) {
    Memory decide(Situation s) {
        return s.paused() || s.followsOtherSite() ? s.memory().withoutLeadership() : s.memory();
    }
}
