package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.upgrade.UpgradeLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A major upgrade of a primary, a standby and a spare, while a client commits. */
@Tag("real")
class UpgradeTest {
    @RegisterExtension final UpgradeLab lab = new UpgradeLab();
    private final TestCluster cluster = lab.cluster;

    @Test
    void upgrades15To17WithoutDataLossOrBaseBackup() throws Exception {
        UpgradeLab.assumeInstalled(15);
        UpgradeLab.assumeInstalled(17);
        Node leader = lab.start(LabPlan.Store.ETCD3, 15);

        String upgrade =
                lab.ctl("upgrade", "demo", "--bin-dir", UpgradeLab.binDir(17), "--force").succeed();

        assertThat(upgrade).doesNotContain("base backup", "could not");
        assertThat(lab.verify(17, cluster.others(lab.spare()))).isSameAs(leader);

        String finish = lab.ctl("upgrade", "demo", "--finish", "--force").succeed();

        assertThat(finish).doesNotContain("base backup");
        lab.verify(17, cluster.nodes());
        lab.verifyClean(17);
    }
}
