package io.matriarch.cli.generate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replacement of the CA that release 2509132e has begun. */
class ReleaseCaReplacementTest {
    private static final Path SAMPLE = Path.of("../dev/release-samples/2509132e");

    @Test
    void theNextStepSwitchesToTheAddedCa(@TempDir Path directory) throws Exception {
        Files.copy(SAMPLE.resolve("generated/ca.key"), directory.resolve("ca.key"));
        Files.copy(SAMPLE.resolve("new-ca/ca.crt"), directory.resolve("ca.crt"));
        Files.copy(SAMPLE.resolve("new-ca/ca-next.key"), directory.resolve("ca-next.key"));

        CaFiles begun = CaFiles.read(directory);
        CaFiles switched = begun.after(Renewal.SWITCH_CA, "throwaway", Instant.EPOCH);

        assertThat(begun.trusted())
                .containsExactly(begun.signer().certificate(), switched.signer().certificate());
        assertThat(switched.isSwitched()).isTrue();
    }
}
