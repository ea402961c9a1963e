package io.matriarch.election;

class ThirdReleaseUpgradeTest extends ReleaseUpgradeCases {
    ThirdReleaseUpgradeTest() {
        super(OldRelease.THIRD);
    }
}
