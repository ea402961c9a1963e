/**
 * One short test on real servers for each feature. {@code ./test} runs them all; the long suites
 * test the details.
 *
 * <pre>
 * failover on every DCS    FailoverTest
 * synchronous failover     SynchronousFailoverTest
 * rolling restart          OperationsTest.rollingRestartAppliesAParameter
 * hung primary             OperationsTest.hungPrimaryIsReplaced
 * explain in an incident   OperationsTest.explainNamesTheCauseAndAWorkingRemedy
 * rewind                   OperationsTest.divergedPrimaryIsRewound
 * maintenance mode         OperationsTest.maintenanceModeLeavesPostgresqlAlone
 * fencing                  OperationsTest.primaryWithoutItsDaemonIsFenced
 * poolers                  PoolerSwitchoverTest
 * major upgrade            UpgradeTest
 * standby cluster          endtoend.TwoSitesTest.writesMoveThereAndBackAndNoneIsLost
 * cluster with Patroni     endtoend.MixedClusterTest
 * </pre>
 */
package io.matriarch.features;
