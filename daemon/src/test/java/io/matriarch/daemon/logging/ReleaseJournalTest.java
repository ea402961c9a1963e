package io.matriarch.daemon.logging;

import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.RoleChangeCodec;
import io.matriarch.engine.model.RoleChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The role-change journal that each release has written. Release 72babd6 has none. */
class ReleaseJournalTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"8fb68d3f", "defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void everyEntryIsRead(String release) throws IOException {
        Path sample = Path.of("../dev/release-samples", release, "pg2/data.journal");
        Files.copy(sample, directory.resolve("data.journal"));
        List<String> lines =
                Files.readAllLines(sample).stream().filter(line -> !line.isEmpty()).toList();

        try (JournalFile journal = new JournalFile(directory.resolve("data"), Optional.empty())) {
            eventually().until(() -> !journal.changes().isEmpty());
            List<RoleChange> changes = journal.changes();
            assertThat(changes.stream().map(RoleChangeCodec::document).map(Json::spaced))
                    .containsExactlyElementsOf(lines);
            RoleChange promotion = changes.get(changes.size() - 1);
            assertThat(promotion.from()).isEqualTo(RoleChange.REPLICA);
            assertThat(promotion.to()).isEqualTo(RoleChange.PRIMARY);
            assertThat(promotion.before()).contains("pg1");
            assertThat(promotion.timeline()).isEqualTo(3);
        }
    }
}
