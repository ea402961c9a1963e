package io.matriarch.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.replication.SlotAction;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotJobsTest {
    @ParameterizedTest
    @CsvSource({"58P01, install the output plugin", "55000, wal_level"})
    void adviceDependsOnTheFailedAction(String sqlState, String onCreation) {
        SQLException error = new SQLException("failed", sqlState);
        SlotAction create =
                new SlotAction.CreateLogical("cdc", new SlotSettings.Decoding("app", "pgoutput"));
        SlotAction advance = new SlotAction.Advance("cdc", Lsn.parse("0/1"));

        assertThat(SlotJobs.advice(create, error)).contains(onCreation);
        assertThat(SlotJobs.advice(advance, error)).contains("copied from the primary again");
    }
}
