package io.matriarch.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class WorkloadOptionsTest {
    private static WorkloadOptions parse(String arguments) {
        return CommandLine.populateCommand(new WorkloadOptions(), arguments.split(" "));
    }

    private static Object parameter(String arguments, String name) {
        Map<?, ?> postgresql = (Map<?, ?>) parse(arguments).settings().get("postgresql");
        return ((Map<?, ?>) postgresql.get("parameters")).get(name);
    }

    @Test
    void maxWalSizeGrowsWithTheHistorySoThatNoCheckpointStarts() {
        assertThat(parameter("--history", "max_wal_size")).isEqualTo("16384MB");
        assertThat(parameter("--history 10240", "max_wal_size")).isEqualTo("30720MB");
    }

    @Test
    void setOverridesOneParameterAndKeepsTheOthers() {
        String arguments =
                "--history --set postgresql.parameters.shared_buffers=2GB"
                        + " --set postgresql.parameters.auto_explain.log_min_duration=5";

        assertThat(parameter(arguments, "shared_buffers")).isEqualTo("2GB");
        assertThat(parameter(arguments, "auto_explain.log_min_duration")).isEqualTo(5);
        assertThat(parameter(arguments, "autovacuum")).isEqualTo("off");
    }

    @Test
    void setDecidesWhetherTheClusterIsSynchronous() {
        assertThat(parse("--history").isSynchronous(true)).isTrue();
        assertThat(parse("--history").isSynchronous(false)).isFalse();
        assertThat(parse("--set synchronous_mode=off").isSynchronous(true)).isFalse();
        assertThat(parse("--set synchronous_mode=on").isSynchronous(false)).isTrue();
    }

    @Test
    void unreplayedRequiresAHistory() {
        assertThatThrownBy(parse("--unreplayed")::check).hasMessageContaining("--history");
    }
}
