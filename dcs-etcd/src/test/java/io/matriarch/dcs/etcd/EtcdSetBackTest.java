package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store lost what it held, and counts its revisions anew, as after a restored backup. */
@Tag("long")
@Tag("real")
class EtcdSetBackTest {
    private static void touch(Dcs dcs, String text) {
        dcs.touch(Opening.replica("a", text), Opening.within(10)).applied().orElseThrow();
    }

    private static void renew(Dcs dcs) {
        dcs.renew(Snapshot.empty(0), LeaderUpdate.NONE, Opening.within(10)).applied().orElseThrow();
    }

    @Test
    void aRenewalDoesNotBringBackTheMemberRecordOfBefore() throws IOException {
        try (EtcdCluster etcd = EtcdCluster.start(1);
                Dcs dcs = Opened.member(etcd.hosts(), "a", hint -> {})) {
            for (int i = 0; i < 30; i++) {
                touch(dcs, "before " + i);
            }
            renew(dcs);
            etcd.kill(0);
            etcd.loseData(0);
            etcd.restart(0);
            etcd.awaitQuorum();
            dcs.read(Opening.SCOPE, Opening.within(10));
            touch(dcs, "since");
            renew(dcs);
            renew(dcs);
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(10));
            assertThat(seen.members().get("a").text()).isEqualTo("since");
        }
    }

    /** A restored etcd also counts its Raft terms from the start. Each restart is an election. */
    @Test
    void theLeaseIsStillReplacedAfterEachElection() throws IOException {
        try (EtcdCluster etcd = EtcdCluster.start(1);
                Dcs dcs = Opened.patientMember(Map.of("hosts", etcd.hosts()), "a")) {
            restart(etcd);
            renewedLease(dcs);
            etcd.kill(0);
            etcd.loseData(0);
            etcd.restart(0);
            etcd.awaitQuorum();
            String restored = renewedLease(dcs);
            assertThat(renewedLease(dcs)).as("without an election").isEqualTo(restored);

            restart(etcd);

            assertThat(renewedLease(dcs)).as("after an election").isNotEqualTo(restored);
        }
    }

    private static void restart(EtcdCluster etcd) {
        etcd.kill(0);
        etcd.restart(0);
        etcd.awaitQuorum();
    }

    private static String renewedLease(Dcs dcs) {
        renew(dcs);
        Snapshot snapshot = dcs.read(Opening.SCOPE, Opening.within(10));
        return snapshot.entry(EntryKind.LEADER).orElseThrow().session().orElseThrow();
    }
}
