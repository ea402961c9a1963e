package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.restore.DataSet;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredFilesTest {
    @TempDir Path base;

    @Test
    void theStateOfTheSourceIsRemovedAndTheOperatorsFilesAreKept() throws IOException {
        ServerParts parts = ServerParts.of("a", base.resolve("data"), Map.of());
        RestoreDirectory directory = new RestoreDirectory(parts.installation, parts.memberFiles);
        Path copy = directory.aside(DataSet.RESTORED);
        List<String> removed =
                List.of(
                        "matriarch.term",
                        "matriarch.lease.new",
                        "pgsql_tmp.matriarch_no_archive",
                        "pg_wal/pgsql_tmp_matriarch_backfill/unchecked");
        List<String> kept = List.of("matriarch.yml", "matriarch.conf");
        for (String name : Stream.concat(removed.stream(), kept.stream()).toList()) {
            Files.createDirectories(copy.resolve(name).getParent());
            Files.createFile(copy.resolve(name));
        }

        new RestoredFiles(directory).isolate(new HashMap<>());

        assertThat(removed).noneMatch(name -> Files.exists(copy.resolve(name)));
        assertThat(kept).allMatch(name -> Files.exists(copy.resolve(name)));
    }
}
