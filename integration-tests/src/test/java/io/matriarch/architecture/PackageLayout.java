package io.matriarch.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A package with subpackages: their order, and the types that outside code may use. Its other
 * classes are public only so that its subpackages can share them.
 *
 * @param name relative to the root package
 * @param layers the subpackages from the bottom; {@code .} is the package itself
 * @param entryTypes simple names of top-level types
 */
record PackageLayout(String name, List<String> layers, Set<String> entryTypes) {
    static final List<PackageLayout> ALL =
            List.of(
                    of(
                            "postgres",
                            "os sql wal server conf slots lifecycle archive rewind replication clone bootstrap"
                                    + " monitor diagnostics pooler procedure upgrade restore .",
                            "LocalPostgres LocalPostgresSetup DynamicCache InstalledVersion DirectoryLock RunningServer StartupGuard Poolers LocalProcedures ProcedureCluster MemberUpgrade UpgradeCluster MemberRestore RestoreCluster BackupMonitor BackgroundCheck DaemonFile NotifySocket StoredDatabase PostmasterFile Commands FileTrees ProcFs PortHolder"),
                    of(
                            "cli",
                            "terminal client view generate option flow maintenance upgrade restore apply command .",
                            "Ctl ClusterConfigs ClusterDirectory ClusterNode ClusterSpec"),
                    of(
                            "engine.decide",
                            "lease election state rules loop explain problems",
                            """
                            Acknowledgements Chronicle DcsTimeout Decision Effect ElectionReports
                            Event Failsafe Foresight HaLoop HaState Handovers LeaderMemory
                            LeaderStatus LeaseContext LeaseEffect LeaseEvent LeaseMachine
                            LeaseMemory LeaseState LeaseStatus Maintenance Memory Order PeerAnswer
                            PlannedChanges ProblemFacts ProblemTracker Problems Rehearsals RequestMemory
                            RunningAction Safety ServerAnswer Situation SlotRules StandbyCluster
                            Step Suspensions SyncCandidates TermMemory Upkeep
                            """),
                    of(
                            "engine.config",
                            "declared value . schema guc dynamic load",
                            """
                            BootstrapConfig ConfigChange ConfigCheck ConfigException ConfigLoader ConfigMask
                            ConfigText Credentials CtlConfig Declarations DnsCache DynamicConfig EffectiveConfig LockTableSize EncodedText
                            GucNumber HostPort IpLiteral LocalConfig LogConfig LogFormat NearMiss NewClusterConfig Places
                            PlugIns PostgresConfig PostgresParameters PostgresSettings Problem
                            RestApiConfig Setting ControlledParameters Type WatchdogConfig Words
                            YamlLimits PoolersConfig RestoreConfig YamlText InsecureDcsSetting
                            """));

    private static PackageLayout of(String name, String layers, String entryTypes) {
        return new PackageLayout(
                name, List.of(layers.split(" ")), Set.of(entryTypes.split("\\s+")));
    }

    /** No subpackage uses one that is above it. */
    ArchRule layersRule(String root) {
        List<String> packages =
                layers.stream()
                        .map(layer -> root + "." + name + (layer.equals(".") ? "" : "." + layer))
                        .toList();
        List<ArchRule> rules = new ArrayList<>();
        for (int above = 1; above < packages.size(); above++) {
            rules.add(
                    noClasses()
                            .that()
                            .resideInAnyPackage(packages.subList(0, above).toArray(String[]::new))
                            .should()
                            .dependOnClassesThat()
                            .resideInAPackage(packages.get(above))
                            .allowEmptyShould(true));
        }
        return CompositeArchRule.of(rules);
    }

    /** Outside code uses only the entry types and the types nested in them. */
    ArchRule entryRule(String root) {
        String inside = root + "." + name + "..";
        return noClasses()
                .that()
                .resideOutsideOfPackage(inside)
                .should()
                .dependOnClassesThat(
                        JavaClass.Predicates.resideInAPackage(inside)
                                .and(
                                        DescribedPredicate.describe(
                                                "are not entry types",
                                                type -> !entryTypes.contains(topLevelName(type)))));
    }

    private static String topLevelName(JavaClass type) {
        JavaClass element = type.getBaseComponentType();
        return element.getEnclosingClass()
                .map(PackageLayout::topLevelName)
                .orElse(element.getSimpleName());
    }
}
