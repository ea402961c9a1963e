package io.matriarch.engine.decide.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.SiteLosses;
import io.matriarch.spi.StoreReport.Server;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader a and b are in the site east; c and d are in the site west. */
class SiteOutlookTest {
    private static Situations cluster() {
        Situations s =
                Situations.member()
                        .primary()
                        .ledBy("a")
                        .leaseProvenBefore(Duration.ofSeconds(2))
                        .optime(1000)
                        .inSite("east", "a", "b")
                        .inSite("west", "c", "d");
        List.of("b", "c", "d")
                .forEach(name -> s.streaming(name, 1000).peer(name, false, 1000, Map.of()));
        return s;
    }

    private static SiteLosses losses(Situations situations, Server... voters) {
        Situation s = situations.now();
        return new SiteOutlook(s, s.cluster(), List.of(), List.of(voters)).losses().orElseThrow();
    }

    private static Server up(String host) {
        return Server.answering(host + ":2222", Optional.empty());
    }

    @Test
    void asynchronousReplicationLosesTheLag() {
        SiteLosses losses =
                losses(cluster().peer("c", false, 900, Map.of()).peer("d", false, 800, Map.of()));

        assertThat(losses.sites())
                .extracting(SiteLosses.Loss::sentence)
                .containsExactly(
                        "If site east were lost, c would take over within 30 s. At the current lag, 100 bytes of WAL would be lost",
                        "If site west were lost, a would remain the leader");
        assertThat(losses.assumption()).contains("the DCS keeps its quorum");
    }

    @ParameterizedTest
    @CsvSource({
        "on, any, 0, b, false, no member would take over",
        "quorum, any, 2, b c d, false, no member would take over",
        "on, remote_only, 0, c, false, commits would block",
        "quorum, prefer_remote, 1, c d, true, No acknowledged commit would be lost"
    })
    void strictModeDependsOnTheStandbys(
            String mode,
            String crossSite,
            int quorum,
            String standbys,
            boolean writable,
            String text) {
        Situations s =
                cluster()
                        .configured(
                                "synchronous_mode",
                                mode,
                                "synchronous_mode_strict",
                                true,
                                "synchronous_cross_site",
                                crossSite)
                        .published("a", quorum, standbys.split(" "));

        SiteLosses.Loss east = losses(s).sites().get(0);

        assertThat(east.sentence()).contains(text);
        assertThat(east.writable()).isEqualTo(writable);
    }

    @Test
    void raftVotersAreCounted() {
        SiteLosses witnessed = losses(cluster(), up("a"), up("b"), up("c"), up("d"), up("w"));
        assertThat(witnessed.sites()).allMatch(SiteLosses.Loss::writable);
        assertThat(witnessed.assumption()).endsWith("outside the lost site: w:2222");

        assertThat(
                        losses(
                                        cluster(),
                                        up("a"),
                                        up("b"),
                                        up("c"),
                                        up("d"),
                                        Server.silent("w:2222", "down"))
                                .sites())
                .allMatch(loss -> loss.sentence().contains("only 2 of its 5 voters"));
        assertThat(losses(cluster(), up("a"), up("b"), up("c")).sites())
                .extracting(SiteLosses.Loss::writable)
                .containsExactly(false, true);
    }

    private static Situations strict(String mode, String crossSite) {
        return cluster()
                .configured(
                        "synchronous_mode",
                        mode,
                        "synchronous_mode_strict",
                        true,
                        "synchronous_cross_site",
                        crossSite);
    }

    private static String dryRun(Situations situations, String site) {
        Situation s = situations.switchoverToSite(Optional.of("a"), site).now();
        return Rehearsals.of(s, s.cluster().failover().orElseThrow(), List.of()).sentence();
    }

    @Test
    void aTieWithAnotherAsynchronousStandbyIsNotTheReason() {
        Situation s = strict("on", "prefer_remote").published("a", 0, "c").now();

        assertThat(
                        Foresight.prospects(s, s.cluster(), List.of())
                                .get(2)
                                .reasons()
                                .get(0)
                                .sentence())
                .startsWith("d is not a synchronous standby");
    }

    @Test
    void aCascadingReplicaAcknowledgesNoCommit() {
        Situations s =
                strict("on", "remote_only")
                        .published("a", 0, "c")
                        .publishing("d", Map.of("replicatefrom", "b"))
                        .streaming("d", 1000)
                        .inSite("north", "d");

        assertThat(losses(s).sites().get(2).sentence())
                .contains("site west", "commits would block");
    }

    @Test
    void aHigherNodeCountIsNoRemedyForAnExcludedSite() {
        Situation s = strict("on", "remote_only").published("a", 0, "c").now();

        assertThat(Foresight.prospects(s, s.cluster(), List.of()).get(0).reasons().get(0).remedy())
                .contains("synchronous_cross_site")
                .doesNotContain("synchronous_node_count");
    }

    @Test
    void aDryRunNamesTheMemberThatCouldNotWinAFailover() {
        Situations s =
                strict("quorum", "prefer_remote")
                        .published("a", 1, "c", "d")
                        .silentPeer("d")
                        .reporting("b", 1000);

        assertThat(dryRun(s, "east")).contains("; b would be promoted");
    }

    @Test
    void aDryRunWarnsOfASiteWithoutASynchronousStandby() {
        Situations s =
                strict("quorum", "local_only")
                        .inSite("east", "c")
                        .inSite("west", "b")
                        .published("a", 0, "c");

        assertThat(dryRun(s, "west")).contains("b or d would be promoted").doesNotContain("block");
        assertThat(dryRun(s.inSite("north", "d"), "west")).contains("commits would block");
    }
}
