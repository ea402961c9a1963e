package io.matriarch.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Set;

/** The rules that keep the HA loop in the shape that ARCHITECTURE.md describes. */
final class HaLoopRules {

    /** The classes of the shell that connect others. */
    private static final String WIRING =
            ".*\\.shell\\.(HaMember|LoopDriver|Loop|Inputs|LeaseGuard|EffectRunner|DcsWriter|ReportCache)(\\$.*)?";

    private HaLoopRules() {}

    static Map<String, ArchRule> forRoot(String root) {
        String engine = root + ".engine.";
        return Map.of(
                "only the core changes its memory",
                        noClasses()
                                .that()
                                .resideOutsideOfPackage(engine + "decide..")
                                .should()
                                .accessTargetWhere(
                                        describe("makes a new memory", HaLoopRules::makesMemory)),
                "maintenance mode is decided in one place",
                        readOnlyBy(
                                engine,
                                "Maintenance",
                                Set.of(
                                        "Settings.pause",
                                        "Situation.paused",
                                        "Situation.isPauseAnnounced")),
                "standby-cluster mode is decided in one place",
                        readOnlyBy(
                                engine,
                                "StandbyCluster",
                                Set.of("Settings.otherSite", "Situation.followsOtherSite")),
                "the shell's adapters do not know the loop",
                        noClasses()
                                .that()
                                .resideInAPackage(engine + "shell")
                                .and()
                                .haveNameNotMatching(WIRING)
                                .should()
                                .dependOnClassesThat(
                                        describe("drive the loop", HaLoopRules::drivesLoop)));
    }

    /** {@code Situation} defines the mode. {@code explain} and {@code problems} only report it. */
    private static ArchRule readOnlyBy(String engine, String owner, Set<String> methods) {
        return noClasses()
                .that()
                .resideInAnyPackage(engine + "decide..", engine + "shell")
                .and()
                .resideOutsideOfPackages("..explain", "..problems")
                .and()
                .haveNameNotMatching(".*\\.(Situation|" + owner + ")")
                .should()
                .accessTargetWhere(
                        describe("reads the mode", access -> methods.contains(name(access))));
    }

    private static String name(JavaAccess<?> access) {
        return access.getTargetOwner().getSimpleName() + "." + access.getName();
    }

    private static boolean makesMemory(JavaAccess<?> access) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)
                || Set.of("Step.memory", "Situation.memory").contains(name(access))) {
            return false;
        }
        JavaClass made =
                access.getName().equals("<init>") ? target.getOwner() : target.getRawReturnType();
        return made.getName().endsWith(".decide.state.Memory");
    }

    /** Adapters name {@code HaMember} only as their logger. */
    private static boolean drivesLoop(JavaClass type) {
        return type.getName().matches(WIRING) && !type.getSimpleName().equals("HaMember");
    }
}
