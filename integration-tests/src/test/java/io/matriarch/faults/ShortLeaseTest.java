package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Pgbench;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shortest lease on a machine that has too much to do: nobody stops a primary that is well. */
@Tag("real")
class ShortLeaseTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration LOAD =
            Duration.ofMinutes(Integer.getInteger("faults.minutes", 60));

    /** Transactions a second; without it as many as there can be. */
    private static final int RATE = Integer.getInteger("faults.rate", 0);

    /** What a demotion, a restart and a failover all change. */
    private record Reign(String leader, String started) {}

    @Test
    @Tag("long")
    void theLeaderLeadsOn() throws Exception {
        keepsItsLeader(LabPlan.three().timed(3, 5, 5));
    }

    @Test
    @Tag("long")
    void theLeaseOfNewClustersHoldsOnEmbeddedRaft() throws Exception {
        keepsItsLeader(LabPlan.demo(LabPlan.Store.RAFT));
    }

    private static void keepsItsLeader(LabPlan plan) throws Exception {
        try (Lab lab = Product.lab(plan)) {
            lab.start();
            Reign before = reign(lab);
            int port = lab.member(before.leader()).postgresPort();
            Pgbench.run(lab, port, List.of("-i", "-s", "10", "-q"));
            List<String> load = new ArrayList<>(List.of("-n", "-c", "8", "-j", "2"));
            load.addAll(List.of("-T", Long.toString(LOAD.toSeconds())));
            if (RATE > 0) {
                load.addAll(List.of("-R", Integer.toString(RATE)));
            }
            try {
                System.out.println(Pgbench.run(lab, port, load));
            } catch (LabException e) {
                throw new AssertionError(lab.logs(), e);
            }
            assertThat(reign(lab)).as(lab.logs()).isEqualTo(before);
        }
    }

    private static Reign reign(Lab lab) throws Exception {
        String leader = lab.awaitWhole(PATIENCE).leader().orElseThrow();
        int port = lab.member(leader).postgresPort();
        try (Connection connection = MemberWriter.connectPatiently(port, lab.password());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select pg_postmaster_start_time()::text")) {
            assertThat(row.next()).isTrue();
            return new Reign(leader, row.getString(1));
        }
    }
}
