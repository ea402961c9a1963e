package io.matriarch.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules that keep the module {@code postgres} in the shape that ARCHITECTURE.md describes. */
final class PostgresRules {
    /**
     * Methods that change a file, a process, or the state that the threads share. The cached
     * addresses of a postmaster do not count, and SQL is not examined.
     */
    private static final String EFFECTS =
            String.join(
                    "|",
                    "Files\\.(write|delete|move|copy|create|set|newOutput).*",
                    "FileChannel\\.write",
                    "Commands\\.(signal|send|builder)",
                    "ServerProcess\\.kill",
                    "Callbacks\\..*",
                    "ServerLifecycle\\..*",
                    "ParameterOverrides\\..*",
                    "CurrentInstallation\\.(use.*|started)");

    private PostgresRules() {}

    static Map<String, ArchRule> forRoot(String root) {
        String module = root + ".postgres";
        return Map.of(
                "one class has the server's state and role",
                CompositeArchRule.of(
                                noClasses()
                                        .that()
                                        .doNotHaveSimpleName("ServerLifecycle")
                                        .should()
                                        .accessTargetWhere(
                                                describe(
                                                        "makes a status",
                                                        access ->
                                                                access.getTargetOwner()
                                                                                .getName()
                                                                                .endsWith(
                                                                                        "LifecycleView$Status")
                                                                        && access.getName()
                                                                                .equals("<init>"))))
                        .and(
                                fields().that()
                                        .areDeclaredInClassesThat()
                                        .resideInAPackage(module + "..")
                                        .and()
                                        .haveRawType(
                                                describe(
                                                        "a state or a role",
                                                        type ->
                                                                Set.of("MemberState", "Role")
                                                                        .contains(
                                                                                type
                                                                                        .getSimpleName())))
                                        .should()
                                        .beFinal()),
                "nothing holds the wiring",
                noFields().should().haveRawType(module + ".PostgresWiring"),
                "observing changes nothing",
                methods()
                        .that()
                        .areDeclaredIn(module + ".monitor.Observer")
                        .should(new HaveNoEffect()),
                "one package runs the archive's commands",
                noClasses()
                        .that()
                        .resideOutsideOfPackage(module + ".archive")
                        .should()
                        .dependOnClassesThat()
                        .haveSimpleName("WalCommand"));
    }

    /** Follows all calls within the module. It stops at runTool, which runs pg_controldata. */
    private static final class HaveNoEffect extends ArchCondition<JavaMethod> {
        HaveNoEffect() {
            super("have no effect");
        }

        @Override
        public void check(JavaMethod method, ConditionEvents events) {
            Set<JavaCodeUnit> seen = new HashSet<>();
            Deque<JavaCodeUnit> open = new ArrayDeque<>(List.of(method));
            while (!open.isEmpty()) {
                for (JavaAccess<?> access : open.pop().getAccessesFromSelf()) {
                    String name = access.getTargetOwner().getSimpleName() + "." + access.getName();
                    if (name.matches(EFFECTS)) {
                        events.add(
                                SimpleConditionEvent.violated(
                                        method,
                                        method.getFullName()
                                                + " reaches "
                                                + access.getDescription()));
                    } else if (access.getTargetOwner().getName().contains(".postgres.")
                            && !name.equals("Installation.runTool")
                            && access.getTarget().resolveMember().orElse(null)
                                    instanceof JavaCodeUnit called
                            && seen.add(called)) {
                        open.push(called);
                    }
                }
            }
        }
    }
}
