package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Plans;
import io.matriarch.engine.codec.Json;
import io.matriarch.lab.LabPlan;
import io.matriarch.problems.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two members in each of two sites, and a witness in a third. Clients write on every host. */
@Tag("long")
class SiteLossTest {
    private static final List<String> MEMBERS = List.of("east1", "east2", "west1", "west2");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static NetworkCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        LabPlan plan = Plans.withSites(LabPlan.three().timed(20, 2, 8), SiteLossTest::site);
        plan =
                Plans.withDynamic(
                        Plans.withDynamic(plan, "synchronous_mode: true"),
                        "synchronous_mode_strict: true");
        cluster = NetworkCluster.withWitness(MEMBERS, plan);
        cluster.start();
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void remoteOnlyKeepsEveryCommitAndBlocks() throws Exception {
        String leader = configure("on", "remote_only", 1);
        String explanation = Operator.unwrapped(cluster.tool(leader, "explain"));
        System.out.println(explanation);
        assertThat(explanation)
                .containsPattern(
                        "If site "
                                + site(leader)
                                + " were lost, .* would take over .* commits would block")
                .contains(
                        "outside the lost site: "
                                + cluster.network().address(NetworkCluster.WITNESS)
                                + ":2222.");

        for (boolean leadersSite : List.of(true, true, false)) {
            leader = configure("on", "remote_only", 1);
            loseSite(
                    leadersSite ? local(leader) : remote(leader),
                    (primary, since) -> {
                        cluster.await(
                                "the placeholder, and a local standby",
                                TIMEOUT,
                                () ->
                                        query(primary, "show synchronous_standby_names")
                                                        .contains("placeholder")
                                                && local(primary).stream()
                                                        .anyMatch(
                                                                standbys(primary, "true")
                                                                        ::contains));
                        cluster.await(
                                "a commit that waits",
                                TIMEOUT,
                                () ->
                                        query(
                                                        primary,
                                                        "select count(*) > 0 from pg_stat_activity where wait_event = 'SyncRep' and now() - query_start > '3s'")
                                                .equals("t"));
                        assertThat(commitsSince(primary, since)).isZero();
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({"on, 1, true", "quorum, 2, true", "quorum, 2, false"})
    void preferRemoteResumesWrites(String mode, int listed, boolean leadersSite) throws Exception {
        String leader = configure(mode, "prefer_remote", listed);
        loseSite(leadersSite ? local(leader) : remote(leader), SiteLossTest::awaitCommits);
    }

    @Test
    void aMemberOfTheLeadersSiteTakesOver() throws Exception {
        String leader = configure("quorum", "any", 3);
        List<String> others = without(List.of(leader));
        // The lock stops the writer, so that all standbys have the same WAL.
        cluster.network()
                .start(
                        Network.HUB,
                        List.of(
                                "psql",
                                "-h",
                                cluster.network().address(leader),
                                "-U",
                                "postgres",
                                "-c",
                                "lock lost_network in share mode; select pg_sleep(600)"),
                        Map.of("PGPASSWORD", NetworkCluster.PASSWORD),
                        cluster.directory().resolve("lock.log"));
        cluster.await(
                "equal WAL",
                TIMEOUT,
                () ->
                        query(leader, "select count(*) > 0 from pg_locks where not granted")
                                        .equals("t")
                                && standbys(leader, "flush_lsn = pg_current_wal_flush_lsn()")
                                        .equals(others));
        cluster.network().unplug(leader);
        try {
            String next = awaitPrimary(others);
            assertThat(site(next)).isEqualTo(site(leader));
            assertNoLoss(next);
        } finally {
            cluster.network().plugIn(leader);
        }
    }

    @Test
    void aSwitchoverMovesToTheRequestedSite() throws Exception {
        String leader = configure("quorum", "any", 3);
        String target = site(remote(leader).get(0));

        assertThat(cluster.tool(leader, "switchover", "--site", target, "--dry-run"))
                .contains("lease; " + target);
        assertThat(cluster.tool(leader, "switchover", "--site", target, "--force"))
                .contains("Successfully switched over to \"" + target);
        assertNoLoss(awaitPrimary(remote(leader)));
    }

    private interface WhileCutOff {
        void check(String primary, long since) throws Exception;
    }

    private static void loseSite(List<String> lost, WhileCutOff expectation) throws Exception {
        setReachable(lost, false);
        long since = System.nanoTime();
        try {
            String primary = awaitPrimary(without(lost));
            expectation.check(primary, since);
            assertNoLoss(primary);
        } finally {
            setReachable(lost, true);
        }
        assertNoLoss(awaitHealthy());
    }

    private static void setReachable(List<String> site, boolean reachable) throws Exception {
        List<String> outside = new ArrayList<>(without(site));
        outside.add(0, NetworkCluster.WITNESS);
        for (String other : outside) {
            for (String member : site) {
                if (reachable) {
                    cluster.network().findWay(member, other);
                    cluster.network().findWay(other, member);
                } else {
                    cluster.network().loseWay(member, other);
                    cluster.network().loseWay(other, member);
                }
            }
        }
    }

    /** Returns the leader once the setting has taken effect and clients commit. */
    private static String configure(String mode, String crossSite, int listed) throws Exception {
        String leader = awaitHealthy();
        String change =
                Json.compact(Map.of("synchronous_mode", mode, "synchronous_cross_site", crossSite));
        String url =
                "http://%s:%d/config"
                        .formatted(cluster.network().address(leader), NetworkCluster.REST);
        assertThat(cluster.ask(leader, List.of("curl", "-sX", "PATCH", "-d", change, url)))
                .contains(crossSite);
        cluster.await(
                "the synchronous standbys of " + crossSite,
                TIMEOUT,
                () -> {
                    List<String> names = standbys(leader, "sync_state <> 'async'");
                    return names.size() == listed
                            && (crossSite.equals("any") || remote(leader).containsAll(names))
                            && cluster.sees(
                                    leader,
                                    picture ->
                                            picture.rows().stream()
                                                    .allMatch(
                                                            row ->
                                                                    row.role().endsWith("_standby")
                                                                            == names.contains(
                                                                                    row.name())));
                });
        awaitCommits(leader, System.nanoTime());
        return leader;
    }

    private static String awaitHealthy() throws InterruptedException {
        cluster.await(
                "a healthy cluster",
                TIMEOUT,
                () ->
                        MEMBERS.stream()
                                .allMatch(
                                        member ->
                                                cluster.sees(
                                                        member,
                                                        picture ->
                                                                picture.isWhole(MEMBERS.size()))));
        return awaitPrimary(MEMBERS);
    }

    private static String awaitPrimary(List<String> members) throws InterruptedException {
        Predicate<String> isPrimary =
                member -> query(member, "select pg_is_in_recovery()").equals("f");
        List<String> found = new ArrayList<>();
        cluster.await(
                "a primary among " + members,
                TIMEOUT,
                () -> found.addAll(members.stream().filter(isPrimary).toList()));
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    private static void awaitCommits(String primary, long since) throws InterruptedException {
        cluster.await("commits on " + primary, TIMEOUT, () -> commitsSince(primary, since) > 100);
    }

    private static long commitsSince(String member, long since) {
        return cluster.rows(member).stream().filter(row -> row.sent() > since).count();
    }

    private static void assertNoLoss(String primary) {
        Set<String> missing = new HashSet<>();
        MEMBERS.forEach(
                member ->
                        cluster.rows(member)
                                .forEach(row -> missing.add(Long.toString(row.sent()))));
        assertThat(missing).as("acknowledged commits").isNotEmpty();
        query(primary, "table lost_network").lines().forEach(missing::remove);
        assertThat(missing).as("acknowledged commits that %s lacks", primary).isEmpty();
    }

    private static List<String> standbys(String primary, String condition) {
        return query(
                        primary,
                        "select application_name from pg_stat_replication where state = 'streaming' and "
                                + condition
                                + " order by 1")
                .lines()
                .toList();
    }

    private static String query(String member, String sql) {
        return cluster.query(cluster.network().address(member), sql);
    }

    private static String site(String member) {
        return member.replaceAll("[0-9]", "");
    }

    private static List<String> local(String member) {
        return MEMBERS.stream().filter(it -> site(it).equals(site(member))).toList();
    }

    private static List<String> remote(String member) {
        return without(local(member));
    }

    private static List<String> without(List<String> members) {
        return MEMBERS.stream().filter(it -> !members.contains(it)).toList();
    }
}
