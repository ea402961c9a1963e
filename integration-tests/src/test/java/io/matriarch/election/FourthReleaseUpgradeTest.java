package io.matriarch.election;

class FourthReleaseUpgradeTest extends ReleaseUpgradeCases {
    FourthReleaseUpgradeTest() {
        super(OldRelease.FOURTH);
    }
}
