package io.matriarch.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the agent reports about other servers beside a member on port 1. */
class OtherServersTest {
    @ParameterizedTest
    @CsvSource({
        "down, disabled, enabled, auto, true",
        "down, disabled, enabled, '', true",
        "down, disabled, enabled, manual # auto, false",
        "down, enabled, disabled, manual, true",
        "down, masked, enabled, auto, false",
        "down, disabled, disabled, auto, false",
        "'down,binaries_missing', disabled, enabled, auto, false"
    })
    void aDebianClusterStartsAtBoot(
            String status, String ownUnit, String commonUnit, String mode, boolean expected) {
        assertThat(
                        OtherServers.startsAtBoot(
                                status, ownUnit, commonUnit, "# manual\n" + mode + "\n"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1, main, true, '.port_conflict=.*mask --now other..'",
        "1, main, false, '.port_conflict=.*disable --now other..'",
        "2, member, true, '.boot_conflict=systemctl mask other.'",
        "2, link, true, '.boot_conflict=systemctl mask other.'",
        "2, main, true, '..'",
        "1, deleted, true, '..'"
    })
    void reportsOnlyAServerThatCollides(
            String port, String data, boolean debian, String expected, @TempDir Path scratch)
            throws IOException {
        Files.createFile(Files.createDirectory(scratch.resolve("main")).resolve("PG_VERSION"));
        Files.createSymbolicLink(scratch.resolve("link"), Path.of("member"));
        Report report = new Report();

        new OtherServers(
                        "",
                        List.of(
                                new OtherServers.Server(
                                        new Unit("other"), scratch.resolve(data), port, debian)),
                        Optional.empty())
                .report(scratch.resolve("member"), 1, report);

        assertThat(report.facts().toString()).matches(expected);
    }
}
