package io.matriarch.benchmark.switchover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.lab.LabException;
import org.junit.jupiter.api.Test;

class PhasesTest {
    private static final String OLD_PRIMARY =
            """
            2026-01-01 23:59:59.950 UTC [7] LOG:  received fast shutdown request
            2026-01-01 23:59:59.990 UTC [7] LOG:  database system is shut down
            2026-01-02 00:00:01.000 UTC [9] LOG:  database system is shut down
            """;

    @Test
    void measuresAcrossTheLogsOfTwoServers() throws LabException {
        String newPrimary =
                """
                2026-01-02 00:00:00.020 UTC [8] LOG:  received promote request
                2026-01-02 00:00:00.120 UTC [8] LOG:  database system is ready to accept connections
                """;
        assertThat(Phases.of(newPrimary + OLD_PRIMARY)).isEqualTo(new Phases(40, 30, 100));
    }

    @Test
    void namesAMissingEvent() {
        assertThatThrownBy(() -> Phases.of(OLD_PRIMARY)).hasMessageContaining("promote request");
    }
}
