package io.matriarch.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.SiteClients;
import io.matriarch.lab.TwoSites;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two clusters, each with a store of its own, far from each other: the second one follows the
 * first, and the writes move there and back while clients go on.
 */
@Tag("real")
class TwoSitesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PACE = Duration.ofMillis(25);
    private static final Duration WAY = Duration.ofMillis(20);

    /** With a short lease, so that a failover takes seconds. */
    private static final LabPlan SMALL = LabPlan.three().withMembers(2).timed(6, 1, 2);

    private final HttpClient http = HttpClient.newHttpClient();
    private TwoSites sites;
    private Lab first;
    private Lab second;
    private SiteClients clients;

    private void start(LabPlan plan, Duration pace) throws Exception {
        Course.assumePostgres();
        sites = TwoSites.prepare(plan, Course.home(), WAY);
        first = sites.first();
        second = sites.second();
        sites.start();
        clients = SiteClients.start(sites, pace);
    }

    @AfterEach
    void end() throws Exception {
        if (clients != null) {
            clients.close();
        }
        if (sites != null) {
            sites.close();
        }
    }

    @Test
    void writesMoveThereAndBackAndNoneIsLost() throws Exception {
        // No lease has to expire here, so the timeouts and the clients can suit a loaded machine.
        start(SMALL.withMembers(1).timed(30, 2, 10), PACE.multipliedBy(4));
        LabMember leader = second.member(second.picture().standbyLeader().orElseThrow());
        assertThat(code(leader, "standby-leader")).isEqualTo(200);
        assertThat(code(leader, "primary")).isEqualTo(503);

        move(first, second);
        move(second, first);
        assertNoneLost(first);
    }

    @Test
    @Tag("long")
    void aLostStandbyLeaderIsReplacedAndComesBack() throws Exception {
        start(SMALL, PACE);
        String lost = second.picture().standbyLeader().orElseThrow();
        second.loseNode(lost);
        second.await(
                "another standby leader",
                PATIENCE,
                picture -> picture.standbyLeader().filter(name -> !name.equals(lost)).isPresent());
        second.startDaemon(second.member(lost));
        sites.awaitFollowing(second);
    }

    /** Each time some server dies on the way. */
    @Test
    @Tag("long")
    void writesMoveWhileServersDie() throws Exception {
        start(SMALL, PACE);
        Random random = new Random();
        List<Lab> turns = new ArrayList<>(List.of(first, second));
        for (int round = 0; round < Integer.getInteger("sites.rounds", 20); round++) {
            Lab unlucky = turns.get(random.nextInt(2));
            LabMember member = unlucky.members().get(random.nextInt(2));
            ProcessHandle.of(unlucky.postmaster(member)).ifPresent(ProcessHandle::destroyForcibly);
            move(turns.get(0), turns.get(1));
            turns.add(turns.remove(0));
        }
        assertNoneLost(turns.get(0));
    }

    private void move(Lab from, Lab to) throws Exception {
        long begun = System.nanoTime();
        sites.move(from, to);
        assertThat(clients.ledger().overlapNanos(begun, System.nanoTime()))
                .as("two sites wrote")
                .isZero();
    }

    private int code(LabMember member, String check) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + member.publicRestPort() + "/" + check);
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                .statusCode();
    }

    private void assertNoneLost(Lab writing) throws Exception {
        assertThat(clients.ledger().size(true)).as("acknowledged rows").isPositive();
        assertThat(clients.lost(writing)).as("acknowledged and lost").isZero();
    }
}
