package io.matriarch.dcs.library;

import java.time.Duration;

/** Waits between two requests. A test can supply virtual time. */
interface Pause {
    /** Returns false if the caller must stop: the instance is closed, or the thread interrupted. */
    boolean sleep(Duration time);
}
