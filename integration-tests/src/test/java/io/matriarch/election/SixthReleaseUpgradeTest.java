package io.matriarch.election;

class SixthReleaseUpgradeTest extends ReleaseUpgradeCases {
    SixthReleaseUpgradeTest() {
        super(OldRelease.SIXTH);
    }
}
