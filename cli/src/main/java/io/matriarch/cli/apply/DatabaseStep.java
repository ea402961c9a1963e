package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterFiles;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.PasswordFile;
import io.matriarch.cli.maintenance.StepFailure;
import java.util.stream.Stream;

/** The steps for the section {@code databases}. Each reads the catalog again first. */
interface DatabaseStep extends Step {
    /** The statements that are still needed. */
    Stream<String> statements(DatabaseCatalog catalog, ClusterFiles files);

    @Override
    default void run(StepRunner runner) throws InterruptedException {
        LeaderSql sql = runner.leaderSql();
        ClusterFiles files = runner.facts().files();
        sql.run(statements(DatabaseCatalog.read(sql, files), files));
    }

    record CreateOwner(String owner) implements DatabaseStep {
        @Override
        public String title() {
            return "create the role \"%s\", with the password in %s"
                    .formatted(owner, PasswordFile.name(owner));
        }

        @Override
        public Stream<String> statements(DatabaseCatalog catalog, ClusterFiles files) {
            String role = LeaderSql.identifier(owner);
            return catalog.roles().containsKey(owner)
                    ? Stream.empty()
                    : Stream.of(
                            "BEGIN",
                            "CREATE ROLE %s LOGIN".formatted(role),
                            "COMMENT ON ROLE %s IS %s"
                                    .formatted(role, LeaderSql.literal(DatabaseCatalog.MARK)),
                            RolePasswords.statement(owner, files.passwordOf(owner)),
                            "COMMIT");
        }
    }

    record SetPassword(String owner) implements DatabaseStep {
        @Override
        public String title() {
            return "give the role \"%s\" the password in %s"
                    .formatted(owner, PasswordFile.name(owner));
        }

        @Override
        public Stream<String> statements(DatabaseCatalog catalog, ClusterFiles files) {
            DatabaseCatalog.Role role = catalog.roles().get(owner);
            if (role == null || !role.createdByApply()) {
                throw new StepFailure(
                        "the role \"%s\" was dropped or replaced since the plan was made"
                                .formatted(owner));
            }
            return Stream.of(RolePasswords.statement(owner, files.passwordOf(owner)));
        }
    }

    record Create(Database database) implements DatabaseStep {
        @Override
        public String title() {
            return "create the database \"%s\", owned by \"%s\""
                    .formatted(database.name(), database.owner());
        }

        @Override
        public Stream<String> statements(DatabaseCatalog catalog, ClusterFiles files) {
            return catalog.owned().containsKey(database.name())
                    ? Stream.empty()
                    : Stream.of(
                            "CREATE DATABASE %s OWNER %s"
                                    .formatted(
                                            LeaderSql.identifier(database.name()),
                                            LeaderSql.identifier(database.owner())));
        }
    }
}
