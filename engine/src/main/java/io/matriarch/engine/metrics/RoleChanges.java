package io.matriarch.engine.metrics;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/** How often this member's server became what. Learns on the decision lane, read by any thread. */
final class RoleChanges {
    /** A server that is copied anew has no role meanwhile; it comes back as what it was. */
    private static final List<Role> ROLES =
            List.of(Role.PRIMARY, Role.STANDBY_LEADER, Role.REPLICA, Role.DEMOTED);

    private final AtomicLongArray counts = new AtomicLongArray(ROLES.size());
    private Optional<Role> last = Optional.empty();

    void see(MemberReport report) {
        Optional<Role> role =
                report.local()
                        .map(LocalState::role)
                        .map(r -> r == Role.PROMOTED ? Role.PRIMARY : r)
                        .filter(ROLES::contains);
        if (role.isPresent() && !role.equals(last)) {
            if (last.isPresent()) {
                counts.incrementAndGet(ROLES.indexOf(role.get()));
            }
            last = role;
        }
    }

    void write(MetricsText text) {
        MetricsText.Family changes =
                text.counter(
                        "matriarch_role_changes_total",
                        "Role changes of this member's PostgreSQL since the daemon started, by new"
                                + " role.");
        for (Role role : ROLES) {
            changes.sample(counts.get(ROLES.indexOf(role)), "role", role.text());
        }
    }
}
