package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the table of parameters with the installed server. */
@Tag("real")
@Tag("version-dependent")
class ParameterTableTest {
    @Test
    void noParameterOfTheServerIsLeftOut(@TempDir Path base) throws Exception {
        try (Node node = new Node(base, "a")) {
            node.bootstrap();
            try (Connection server = node.connect()) {
                Sql.column(server, "SELECT name FROM pg_settings")
                        .forEach(name -> node.parameters.putIfAbsent(name, "1"));
            }
            assertThat(node.parameters).containsKey("enable_seqscan");
            assertThat(
                            PostgresParameters.unknownToVersion(
                                    node.config(), node.major(), Role.PRIMARY))
                    .isEmpty();
        }
    }
}
