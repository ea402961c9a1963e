package io.matriarch.postgres.server;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;

/**
 * The state and the role of the local server, for classes that must not change them. Never blocks.
 */
public interface LifecycleView {
    /**
     * @param since when the state began, in nanoseconds of the HA loop's clock
     * @param problem why the last start, bootstrap or base backup has failed; otherwise empty text
     */
    record Status(MemberState state, long since, Role role, String problem) {}

    Status status();

    default MemberState state() {
        return status().state();
    }

    default Role role() {
        return status().role();
    }
}
