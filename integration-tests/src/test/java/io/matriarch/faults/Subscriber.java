package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A server outside of the cluster, subscribed to all that the members write. In the end it has each
 * row of the leader once.
 */
final class Subscriber implements FaultRounds.Guest {
    private static final String SLOT = "orders";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String MORE_PARAMETERS = "        max_connections: 50\n";
    private static final String PARAMETERS =
            "        wal_level: logical\n        wal_receiver_status_interval: 1s\n";

    private final Map<String, Long> saidSafe = new TreeMap<>();
    private String ledBy = "";
    private SubscriberServer server;

    /** The same plan with a permanent slot for the subscriber. */
    static LabPlan slotted(LabPlan plan) {
        LabPlan logical =
                plan.customized(
                        (name, yaml) ->
                                plan.customize()
                                        .apply(name, yaml)
                                        .replace(MORE_PARAMETERS, PARAMETERS + MORE_PARAMETERS));
        return FaultRounds.configured(
                logical, "slots:", "  " + SLOT + ": {database: postgres, plugin: pgoutput}");
    }

    @Override
    public void arrive(Lab lab) throws Exception {
        Writers.makeTable(lab);
        server = new SubscriberServer(lab);
        try (Connection leader = Writers.primary(lab)) {
            Servers.execute(
                    leader, "create publication everything for table " + MemberWriter.TABLE);
            await("the slot on the leader")
                    .atMost(PATIENCE)
                    .until(
                            () ->
                                    !Servers.ask(
                                                    leader,
                                                    "select slot_name from pg_replication_slots"
                                                            + " where slot_type = 'logical'")
                                            .isEmpty());
        }
        try (Connection here = server.connect()) {
            // Without a key: a row that comes twice must show, not stop the replication.
            Servers.execute(
                    here, "create table " + MemberWriter.TABLE + " (id bigint, member text)");
            Servers.execute(
                    here,
                    "create subscription everything connection '"
                            + SubscriberServer.addresses(lab)
                            + "' publication everything with (create_slot = false, slot_name = "
                            + SLOT
                            + ", copy_data = false)");
        }
        act(lab, 0);
    }

    /** Whoever leads before it has the slot says that the consumer may lack rows. */
    @Override
    public void act(Lab lab, int round) throws Exception {
        String leader = lab.awaitWhole(PATIENCE).leader().orElseThrow();
        for (LabMember member : lab.members()) {
            if (!leader.equals(ledBy) && !leader.equals(member.name())) {
                long before = saidSafe.getOrDefault(member.name(), 0L);
                await("the slot on " + member.name())
                        .atMost(PATIENCE)
                        .until(() -> safe(lab, member) > before);
            }
        }
        ledBy = leader;
        for (LabMember member : lab.members()) {
            saidSafe.put(member.name(), safe(lab, member));
        }
    }

    /** In asynchronous mode, a consumer is protected only if it is less than 4 MB ahead. */
    @Override
    public void awaitReady(Lab lab) throws Exception {
        try (Connection leader = Writers.primary(lab)) {
            String query =
                    "select count(*) from pg_stat_replication where application_name like 'node%%'"
                            .concat(" and flush_lsn >= '%s'")
                            .formatted(Servers.ask(leader, "select pg_current_wal_lsn()"));
            String standbys = Integer.toString(lab.members().size() - 1);
            await("the WAL on all standbys")
                    .atMost(PATIENCE)
                    .until(() -> Servers.ask(leader, query).equals(standbys));
        }
    }

    private static long safe(Lab lab, LabMember member) throws Exception {
        return Repairs.count(lab, member, "Logical slot " + SLOT + " is safe");
    }

    @Override
    public void leave(Lab lab, RoundReport report) throws Exception {
        try (Connection here = server.connect();
                Connection leader = Writers.primary(lab)) {
            List<Long> wanted = Writers.found(leader);
            await("all rows of the leader")
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () ->
                                    assertThat(without(wanted, Writers.found(here)))
                                            .as("rows that the subscriber lacks")
                                            .isEmpty());
            List<Long> found = Writers.found(here);
            assertThat(found).as("rows of the subscriber").doesNotHaveDuplicates();
            report.say(
                    "the subscriber has all %d rows of the leader once, and %d that the cluster lost"
                            .formatted(wanted.size(), found.size() - wanted.size()));
        }
    }

    private static Set<Long> without(List<Long> rows, List<Long> found) {
        Set<Long> left = new HashSet<>(rows);
        found.forEach(left::remove);
        return left;
    }
}
