package io.matriarch.election;

class FirstReleaseUpgradeTest extends ReleaseUpgradeCases {
    FirstReleaseUpgradeTest() {
        super(OldRelease.FIRST);
    }
}
