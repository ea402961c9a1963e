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

    private static boolean isSynchronous(String arguments, boolean byDefault) {
        return WorkloadOptions.isSynchronous(parse(arguments).settings(), byDefault);
    }

    @Test
    void baselineSetChangesOnlyTheBaseline() {
        WorkloadOptions options = parse("--set ttl=20 --set loop_wait=2 --baseline-set ttl=40");

        assertThat(options.settings()).containsEntry("ttl", 20);
        assertThat(options.baselineSettings())
                .containsEntry("ttl", 40)
                .containsEntry("loop_wait", 2);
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
        assertThat(isSynchronous("--history", true)).isTrue();
        assertThat(isSynchronous("--history", false)).isFalse();
        assertThat(isSynchronous("--set synchronous_mode=off", true)).isFalse();
        assertThat(isSynchronous("--set synchronous_mode=on", false)).isTrue();
    }

    @Test
    void unreplayedRequiresAHistory() {
        assertThatThrownBy(parse("--unreplayed")::check).hasMessageContaining("--history");
    }
}
