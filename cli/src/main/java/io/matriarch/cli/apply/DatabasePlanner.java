package io.matriarch.cli.apply;

import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.PasswordFile;
import io.matriarch.cli.maintenance.StepFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the section {@code databases}. It creates what is missing. It changes a password only with
 * {@code --new-password} or {@code --reset-password}, and only that of a role that it has created.
 * Pure.
 *
 * @param unreadable why the catalog is not known
 */
record DatabasePlanner(
        Facts facts, Databases wanted, DatabaseCatalog catalog, Optional<String> unreadable)
        implements SectionPlanner {
    static SectionPlanner survey(Ssh ssh, Facts facts) {
        Databases wanted =
                facts.files()
                        .cluster()
                        .section(Databases.class)
                        .orElse(new Databases(List.of(), Set.of(), Set.of()));
        DatabaseCatalog catalog = DatabaseCatalog.EMPTY;
        Optional<String> unreadable = Optional.empty();
        if (!wanted.entries().isEmpty() && facts.systemId().isPresent()) {
            try {
                catalog =
                        DatabaseCatalog.read(
                                LeaderSql.of(ssh, facts, facts.cluster().view())
                                        .orElseThrow(() -> new StepFailure("no member is running")),
                                facts.files());
            } catch (StepFailure e) {
                unreadable = Optional.of(e.getMessage());
            }
        }
        return new DatabasePlanner(facts, wanted, catalog, unreadable);
    }

    private Optional<String> unchangeable() {
        return facts.isStandbyCluster()
                ? Optional.of(
                        "a standby cluster gets its roles and databases from its primary cluster")
                : unreadable;
    }

    @Override
    public void check(ApplyPlan plan) {
        if (!wanted.renewed().isEmpty() || !wanted.reset().isEmpty()) {
            unchangeable()
                    .ifPresent(reason -> plan.refuse("no password can change now: %s", reason));
        }
        catalog.roles()
                .forEach(
                        (owner, role) -> {
                            String file = PasswordFile.name(owner);
                            boolean renewed = wanted.renewed().contains(owner);
                            if (!role.createdByApply()
                                    && (renewed || wanted.reset().contains(owner))) {
                                plan.refuse(
                                        "apply has not created the role \"%s\", so it does not change its password; use ALTER ROLE, and put the password into %s",
                                        owner, file);
                            } else if (role.createdByApply()
                                    && !renewed
                                    && !facts.files().current().containsKey(file)) {
                                plan.refuse(
                                        "%s is missing, and applications use its password; put the file back, or replace the password with --new-password",
                                        file);
                            }
                        });
    }

    @Override
    public void afterMembers(ApplyPlan plan) {
        if (wanted.entries().isEmpty() || plan.awaitsRestore) {
            return;
        }
        if (unchangeable().isPresent()) {
            plan.differs |= !facts.isStandbyCluster();
            plan.warn("the databases are left as they are: %s", unchangeable().get());
            return;
        }
        for (String owner : wanted.owners()) {
            DatabaseCatalog.Role role = catalog.roles().get(owner);
            if (role == null) {
                plan.add(new DatabaseStep.CreateOwner(owner));
            } else if (wanted.renewed().contains(owner)) {
                plan.add(new DatabaseStep.SetPassword(owner));
                plan.warn(
                        "new sessions of \"%s\" need the new password; give %s to your applications",
                        owner, PasswordFile.name(owner));
            } else if (!role.current() && wanted.reset().contains(owner)) {
                plan.add(new DatabaseStep.SetPassword(owner));
            } else if (!role.current()) {
                plan.warn(
                        "the role \"%s\" keeps its password, which is not that in %s; correct that file%s",
                        owner,
                        PasswordFile.name(owner),
                        role.createdByApply() ? ", or use --reset-password or --new-password" : "");
            }
        }
        for (Database database : wanted.entries()) {
            if (!catalog.owned().containsKey(database.name())) {
                plan.add(new DatabaseStep.Create(database));
            } else if (!catalog.owned().get(database.name())) {
                plan.differ(
                        "the database \"%s\" keeps its owner, which is not \"%s\"; to change that, use ALTER DATABASE",
                        database.name(), database.owner());
            }
        }
    }
}
