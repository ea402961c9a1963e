package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.DiscardedCommitsCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreStep;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The state that a release has saved of a promoted restore that awaits {@code --finish}. */
@ParameterizedClass
@ValueSource(strings = {"602306fa", "2509132e", "41ff4aca", "b2202e93"})
class ReleaseRestoreStateTest {
    private final Path members;

    ReleaseRestoreStateTest(String release) {
        this.members = Path.of("../dev/release-samples", release, "restored");
    }

    private RestoreDirectory directory(String member) {
        Path data = members.resolve(member).resolve("data");
        ServerParts parts = ServerParts.of(member, data, Map.of());
        return new RestoreDirectory(parts.installation, parts.memberFiles);
    }

    @ParameterizedTest
    @CsvSource({"pg1, REJOIN", "pg2, SWITCH"})
    void theWholeStateIsRead(String member, RestoreStep step) throws IOException {
        RestoreDirectory directory = directory(member);
        RestoreState state = directory.state().orElseThrow();
        assertThat(state.order().goal()).isEqualTo(RestoreOrder.Goal.PROMOTE);
        assertThat(state.order().host()).isEqualTo("pg2");
        assertThat(state.done()).contains(step);
        assertThat(directory.file("state.json")).hasContent(Json.spaced(state.toJson()));
        assertThat(directory.isHeld()).isFalse();
    }

    @Test
    void theRestoredDataIsInService() throws IOException {
        RestoreDirectory directory = directory("pg2");
        RestoredCopy copy = RestoredCopy.require(directory);
        assertThat(copy.target().value()).isEqualTo("before_mistake");
        assertThat(copy.timeline()).isEqualTo(3);
        assertThat(copy.position()).isPresent();
        assertThat(new DataSwitch(directory).settle()).contains(DataSet.RESTORED);
        assertThat(new RestoredFiles(directory).recordedHomes())
                .containsExactly(Path.of("/var/tmp/sample/pg2/wal"));
    }

    @Test
    void theCommitThatTheFormerStandbyDiscarded() throws IOException {
        Path record = FileTree.entries(members.resolve("pg1/data.discarded")).get(0);
        String text = Files.readString(record.resolve("record.json"));
        DiscardedCommits commits =
                DiscardedCommitsCodec.parse(text, record.toString()).orElseThrow();
        assertThat(commits.count()).isEqualTo(1);
        assertThat(RestoredCopy.require(directory("pg2")).position()).contains(commits.fork());
        assertThat(DiscardedCommitsCodec.text(commits)).isEqualTo(text);
    }
}
