package io.matriarch.engine.shell;

import io.matriarch.engine.decide.loop.Event;
import io.matriarch.engine.decide.state.Situation;
import java.util.Optional;

/** What the other classes of the shell may ask of the {@link LoopDriver}, on its thread. */
interface Loop {

    /** Passes the event to the core, and carries out the effects. */
    void send(Event event);

    /** Runs a cycle. Several calls in a row lead to one cycle. */
    void cycleSoon();

    /** Reads the DCS and observes PostgreSQL, which leads to a cycle. */
    void poll();

    /** Empty before the first observation of PostgreSQL. */
    Optional<Situation> situation();

    /** Updates what the REST API shows, without waiting for a cycle. */
    void updateReport();

    /** Ends the member after this cycle. */
    void exit(Ended end);
}
