package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.ClusterPicture;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two sites of three members, each on a host of its own, with a long way between the sites. In each
 * round both sites lose their leader's host, the way is cut, and the writes move there and back.
 */
@Tag("real")
class SiteRoundsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration WAY = Duration.ofMillis(20);
    private static final List<String> FIRST = List.of("a1", "a2", "a3");
    private static final List<String> SECOND = List.of("b1", "b2", "b3");
    private static final LabPlan PLAN = LabPlan.three().timed(10, 2, 3);
    private static final int SIZE = 3;

    private final long seed = Long.getLong("faults.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<String> report = new ArrayList<>();
    private Network network;
    private LongWay way;
    private NetworkCluster first;
    private NetworkCluster second;

    @BeforeEach
    void start() throws Exception {
        List<String> members = Stream.concat(FIRST.stream(), SECOND.stream()).toList();
        List<String> hosts = new ArrayList<>(members);
        hosts.addAll(List.of("store-a", "store-b", LongWay.HOST));
        network = Network.of(hosts);
        way = new LongWay(network, members);
        first = NetworkCluster.ofSite(network, FIRST, "store-a", PLAN);
        second =
                NetworkCluster.ofSite(
                        network,
                        SECOND,
                        "store-b",
                        PLAN.customized((name, yaml) -> following(yaml)));
        way.start(WAY, first.write("way.log", ""));
        first.start();
        awaitWhole(first, picture -> picture.isWhole(SIZE));
        second.start();
        awaitWhole(second, picture -> picture.followsWhole(SIZE));
        say("seed %d, %d ms between the sites, ttl %d", seed, WAY.toMillis(), PLAN.ttl());
    }

    private String following(String yaml) {
        return yaml.replace(
                "  dcs:\n",
                "  dcs:\n    standby_cluster: {host: '%s', port: '%s'}\n"
                        .formatted(way.hosts(FIRST), way.ports(FIRST)));
    }

    @AfterEach
    void close() throws IOException {
        for (NetworkCluster site : new NetworkCluster[] {second, first}) {
            if (site != null) {
                site.close();
            }
        }
        if (network != null) {
            network.close();
        }
        Files.createDirectories(Path.of("target"));
        Files.write(Path.of("target", "site-rounds.txt"), report);
    }

    @Test
    @Tag("long")
    void oneSiteAtMostTakesWritesAndMovesLoseNoRow() throws Exception {
        int rounds = Integer.getInteger("sites.rounds", 2);
        for (int round = 1; round <= rounds; round++) {
            say("round %d of %d", round, rounds);
            loseLeader(second, first);
            boolean blind = round % 2 == 1;
            if (blind) {
                way.cut();
            }
            loseLeader(first, first);
            if (!blind) {
                way.cut();
            }
            long alone = System.nanoTime();
            TimeUnit.MILLISECONDS.sleep(random.nextInt(5000));
            assertWrites(first, alone);
            way.mend();
            long kept = awaitBoth(first, second);
            say(
                    "  the way was cut %s the first site lost its leader; whole again after %.1f s",
                    blind ? "before" : "after", seconds(alone));

            move(first, second, kept);
            move(second, first, kept);
        }
    }

    /** The leader's host has no network until another member leads. */
    private void loseLeader(NetworkCluster site, NetworkCluster writing) throws Exception {
        long begun = System.nanoTime();
        String old = leader(site);
        network.unplug(old);
        try {
            List<String> others = site.members().stream().filter(n -> !n.equals(old)).toList();
            site.await(
                    "another leader than " + old,
                    PATIENCE,
                    () -> others.stream().anyMatch(n -> site.sees(n, p -> leads(p, others))));
        } finally {
            network.plugIn(old);
        }
        boolean writes = site.equals(writing);
        awaitWhole(site, picture -> writes ? picture.isWhole(SIZE) : picture.followsWhole(SIZE));
        assertWrites(writing, begun);
        say("  %s was lost and is back after %.1f s", old, seconds(begun));
    }

    private static boolean leads(ClusterPicture picture, List<String> some) {
        return Stream.concat(picture.leader().stream(), picture.standbyLeader().stream())
                .anyMatch(some::contains);
    }

    private static String leader(NetworkCluster site) throws InterruptedException {
        ClusterPicture picture = site.pictureOf(site.members().get(0));
        return picture.leader().or(picture::standbyLeader).orElseThrow();
    }

    private void awaitWhole(NetworkCluster site, Predicate<ClusterPicture> whole)
            throws InterruptedException {
        site.await("a whole site", PATIENCE, () -> site.sees(site.members().get(0), whole));
    }

    /**
     * Returns an instant since which no row may be lost: all members have what was written then.
     */
    private long awaitBoth(NetworkCluster writing, NetworkCluster following) throws Exception {
        awaitWhole(writing, picture -> picture.isWhole(SIZE));
        long now = System.nanoTime();
        for (NetworkCluster site : List.of(writing, following)) {
            for (String member : site.members()) {
                site.await(
                        "a new row in " + member,
                        PATIENCE,
                        () -> !rowsIn(site, member, now).isEmpty());
            }
        }
        awaitWhole(following, picture -> picture.followsWhole(SIZE));
        return now;
    }

    /** Clients of this site are served, and those of the other one never were. */
    private void assertWrites(NetworkCluster site, long since) throws InterruptedException {
        long now = System.nanoTime();
        site.await("writes", PATIENCE, () -> ledger(site).movedSince(now));
        NetworkCluster other = site.equals(first) ? second : first;
        assertThat(ledger(other).movedSince(since)).as("the other site took writes").isFalse();
        assertThat(ledger(site).overlapNanos(since, System.nanoTime()))
                .as("two members took writes")
                .isZero();
    }

    private void move(NetworkCluster from, NetworkCluster to, long kept) throws Exception {
        // No phase of the members' loops is a lucky one.
        TimeUnit.MILLISECONDS.sleep(random.nextInt(PLAN.loopWait() * 1000));
        long begun = System.nanoTime();
        order(
                from,
                "demote",
                "--force",
                "--host",
                way.hosts(to.members()),
                "--port",
                way.ports(to.members()));
        order(to, "promote", "--force");
        awaitBoth(to, from);
        long whole = System.nanoTime();
        Ledger both = ledger(first, second);
        assertThat(both.overlapNanos(begun, whole)).as("two sites took writes").isZero();
        Set<Long> found =
                Awaitility.await("an answer of the new leader")
                        .atMost(PATIENCE)
                        .until(
                                () -> rowsIn(to, leader(to), kept - PATIENCE.toNanos()),
                                rows -> !rows.isEmpty());
        assertThat(both.lostBetween(kept, whole, found)).as("acknowledged and lost").isZero();
        say(
                "  moved: outage %.1f s, both sites whole after %.1f s",
                both.outageNanos(begun, whole) / 1e9, (whole - begun) / 1e9);
    }

    private static void order(NetworkCluster site, String verb, String... words) {
        List<String> command = new ArrayList<>(List.of(verb + "-cluster", MemberFile.SCOPE));
        command.addAll(List.of(words));
        assertThat(site.tool(site.members().get(0), command.toArray(String[]::new)))
                .contains("cluster is successfully " + verb + "d");
    }

    /** Of what was written since, the rows that this member has. */
    private Set<Long> rowsIn(NetworkCluster site, String member, long since) {
        String rows =
                site.query(
                        network.address(member), "select at from lost_network where at > " + since);
        return rows.lines().map(Long::valueOf).collect(Collectors.toCollection(HashSet::new));
    }

    /** What the writers beside the members were told; a row is known by when it was sent. */
    private static Ledger ledger(NetworkCluster... sites) {
        Ledger ledger = new Ledger();
        for (NetworkCluster site : sites) {
            for (String member : site.members()) {
                site.rows(member)
                        .forEach(
                                row ->
                                        ledger.acknowledged(
                                                new Ledger.Row(
                                                        row.sent(),
                                                        member,
                                                        true,
                                                        row.sent(),
                                                        row.answered())));
            }
        }
        return ledger;
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }

    private void say(String format, Object... values) {
        String line = String.format(Locale.ROOT, format, values);
        report.add(line);
        System.out.println(line);
    }
}
