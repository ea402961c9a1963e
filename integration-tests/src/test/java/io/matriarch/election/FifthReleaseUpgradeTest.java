package io.matriarch.election;

class FifthReleaseUpgradeTest extends ReleaseUpgradeCases {
    FifthReleaseUpgradeTest() {
        super(OldRelease.FIFTH);
    }
}
