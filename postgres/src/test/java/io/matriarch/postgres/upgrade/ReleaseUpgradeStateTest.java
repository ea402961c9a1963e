package io.matriarch.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state that each release has saved of a major upgrade that awaits {@code --finish}. */
class ReleaseUpgradeStateTest {
    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theWholeStateIsRead(String release) throws IOException {
        Path member = Path.of("../dev/release-samples", release, "upgraded/pg1");
        UpgradeDirectory directory =
                new UpgradeDirectory(
                        ServerParts.of("pg1", member.resolve("data"), Map.of()).installation);
        UpgradeState state = directory.state().orElseThrow();
        assertThat(state.phase()).isEqualTo(UpgradeState.Phase.RELEASED);
        assertThat(state.plan().from()).isEqualTo(15);
        assertThat(state.plan().to()).isEqualTo(17);
        assertThat(state.plan().members()).containsExactly("pg1", "pg2");
        assertThat(member.resolve("data.upgrade/state.json"))
                .hasContent(Json.spaced(UpgradeCodec.write(Optional.of(state))));
        assertThat(directory.isHeld()).isFalse();
        directory.requireOwnership();
    }
}
