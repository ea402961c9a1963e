package io.matriarch.election;

class SecondReleaseUpgradeTest extends ReleaseUpgradeCases {
    SecondReleaseUpgradeTest() {
        super(OldRelease.SECOND);
    }
}
