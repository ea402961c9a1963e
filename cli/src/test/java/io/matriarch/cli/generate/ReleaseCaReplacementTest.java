package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replacement of the CA that a release has begun. */
class ReleaseCaReplacementTest {
    @ParameterizedTest
    @ValueSource(strings = {"2509132e", "41ff4aca", "b2202e93"})
    void theNextStepSwitchesToTheAddedCa(String release, @TempDir Path directory) throws Exception {
        Path sample = Path.of("../dev/release-samples", release);
        Files.copy(sample.resolve("generated/ca.key"), directory.resolve("ca.key"));
        Files.copy(sample.resolve("new-ca/ca.crt"), directory.resolve("ca.crt"));
        Files.copy(sample.resolve("new-ca/ca-next.key"), directory.resolve("ca-next.key"));

        CaFiles begun = CaFiles.read(new SecretFiles(directory));
        CaFiles switched = begun.after(Renewal.SWITCH_CA, "throwaway", Instant.EPOCH);

        assertThat(begun.trusted())
                .containsExactly(begun.signer().certificate(), switched.signer().certificate());
        assertThat(switched.isSwitched()).isTrue();
    }
}
