package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.Databases.Database;
import io.matriarch.cli.generate.PasswordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.Driver;

/** The plan for the database "shop" with the owner "app", and its connection strings. */
class DatabasePlannerTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # role        | database | file | renew | steps, or "refused"     | message
            none          | none     | no   | no    | CreateOwner Create      | ''
            ours current  | none     | yes  | no    | Create                  | ''
            ours current  | owned    | yes  | no    | ''                      | ''
            ours stale    | owned    | yes  | no    | ''                      | or use --reset-password
            ours stale    | owned    | yes  | reset | SetPassword             | the password in secrets/app.pgpass
            ours current  | owned    | yes  | reset | ''                      | ''
            ours stale    | owned    | no   | reset | refused                 | app.pgpass is missing
            other stale   | owned    | yes  | reset | refused                 | use ALTER ROLE
            ours stale    | owned    | yes  | yes   | SetPassword             | need the new password
            ours stale    | owned    | no   | no    | refused                 | app.pgpass is missing
            ours stale    | owned    | no   | yes   | SetPassword             | need the new password
            other stale   | none     | no   | no    | Create                  | keeps its password
            other stale   | owned    | yes  | yes   | refused                 | use ALTER ROLE
            other current | other    | yes  | no    | ''                      | keeps its owner
            """)
    void changesOnlyWhatItHasCreated(
            String role, String database, String file, String renew, String steps, String message)
            throws IOException {
        ModelCluster cluster = new ModelCluster(directory.resolve("demo"), "a1");
        Databases wanted =
                new Databases(
                        List.of(new Database("shop", "app")),
                        renew.equals("yes") ? Set.of("app") : Set.of(),
                        renew.equals("reset") ? Set.of("app") : Set.of());
        cluster.sections = List.of(wanted);
        if (file.equals("yes")) {
            Files.writeString(directory.resolve("demo/app.pgpass"), "*:*:*:app:s3cret");
        }
        DatabaseCatalog catalog =
                new DatabaseCatalog(
                        role.equals("none")
                                ? Map.of()
                                : Map.of(
                                        "app",
                                        new DatabaseCatalog.Role(
                                                role.startsWith("ours"), role.endsWith("current"))),
                        database.equals("none")
                                ? Map.of()
                                : Map.of("shop", database.equals("owned")));
        Facts facts = cluster.facts("a1");
        ApplyPlan plan =
                Planner.plan(
                        facts.with(
                                List.of(
                                        new DatabasePlanner(
                                                facts, wanted, catalog, Optional.empty()))),
                        false);

        assertThat(
                        plan.obstacles.isEmpty()
                                ? plan.steps.stream()
                                        .filter(DatabaseStep.class::isInstance)
                                        .map(it -> it.getClass().getSimpleName())
                                        .collect(Collectors.joining(" "))
                                : "refused")
                .isEqualTo(steps);
        assertThat(String.join("\n", plan.lines("demo")))
                .contains(message)
                .doesNotContain(facts.files().passwordOf("app"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            '*:*:*:app:abc\r\n'              | abc
            '# a:b:c:d:e\n*:*:*:app:a b\n'   | a b
            'h\\:p:*:*:*:x\\:y\\\\z:ignored' | 'x:y\\z'
            '*:*:*:other:x\n*:*:*:a\\pp:y'    | y
            abc                              | ''
            """)
    void readsThePasswordAsLibpqDoes(String text, String password) {
        assertThat(PasswordFile.password("app", text)).isEqualTo(password);
    }

    @Test
    void namesStayTextInTheConnectionStrings() {
        ConnectionString string =
                new ConnectionString(
                        new Database("a b/?&é", "o@:+"),
                        List.of("[::1]:5432", "h2:5433"),
                        Path.of("/my dir"));
        assertThat(Driver.parseURL(string.jdbc(), new Properties()))
                .containsEntry("PGDBNAME", "a b/?&é")
                .containsEntry("user", "o@:+")
                .containsEntry("PGHOST", "[::1],h2")
                .containsEntry("sslrootcert", "/my dir/ca.crt");
        assertThat(string.libpq())
                .startsWith("postgresql://o%40%3A%2B@[::1]:5432,h2:5433/a%20b%2F%3F%26%C3%A9?")
                .contains("passfile=/my%20dir/o%2540%253A%252B.pgpass&");
    }
}
