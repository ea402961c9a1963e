package io.matriarch.postgres.slots;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the standbys restart for their logical slots one after the other, in the order of their
 * names. A standby asks the servers before it whether they have the slots, so this also works with
 * members that run Patroni.
 */
final class RestartTurn {
    private static final Logger log = LoggerFactory.getLogger(RestartTurn.class);

    /** For each standby that does not finish, for example because it lacks the slot's WAL. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Set<String> RESTARTING =
            Set.of(
                    MemberState.RESTARTING.text(),
                    MemberState.STOPPING.text(),
                    MemberState.STARTING.text());

    /** True also on a server that cannot have logical slots. */
    private static final String DONE =
            "SELECT pg_catalog.current_setting('wal_level') <> 'logical' OR ?::text[] <@ ARRAY("
                    + "SELECT slot_name::text FROM pg_catalog.pg_get_replication_slots())";

    private final Supplier<Installation> installation;

    RestartTurn(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** Returns when the standbys before this one have the slots, or have had their time. */
    void await(ClusterView view, Set<String> slots) {
        List<Member> waiting = new ArrayList<>(before(installation.get().memberName(), view));
        long start = System.nanoTime();
        Cancellation wait = new Cancellation();
        do {
            waiting.removeIf(member -> isDone(member, slots));
        } while (System.nanoTime() - start < LIMIT.toNanos() * waiting.size()
                && wait.pause(INTERVAL));
    }

    /** The standbys that copy slots and come before this one. */
    private static List<Member> before(String me, ClusterView view) {
        return view.members().values().stream()
                .filter(member -> member.name().compareTo(me) < 0 && !view.isLeader(member.name()))
                .filter(member -> !member.tags().nofailover() && !member.tags().nostream())
                .filter(member -> member.isRunning() || RESTARTING.contains(member.state()))
                .filter(member -> member.connUrl().isPresent())
                .toList();
    }

    private boolean isDone(Member member, Set<String> slots) {
        try (Connection connection =
                        Sql.monitor(
                                Addresses.remote(
                                        installation.get().config(),
                                        member.connUrl().orElseThrow(),
                                        Addresses.rewind(installation.get().config())));
                PreparedStatement statement = connection.prepareStatement(DONE)) {
            statement.setArray(1, connection.createArrayOf("text", slots.toArray()));
            try (ResultSet row = statement.executeQuery()) {
                return row.next() && row.getBoolean(1);
            }
        } catch (SQLException e) {
            log.debug("could not query the slots of {}: {}", member.name(), e.getMessage());
            return false;
        }
    }
}
