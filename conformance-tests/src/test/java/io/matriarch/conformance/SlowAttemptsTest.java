package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import io.matriarch.conformance.server.Programs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test that fails while the machine stands still runs again. The stalls here are real. */
@Tag("long")
class SlowAttemptsTest {
    private static final AtomicInteger FAILURES_LEFT = new AtomicInteger();

    @TempDir private Path reports;

    /** Its first writes time out, while the whole JVM is frozen. */
    static class StallingSuite extends MemoryConformanceTest {
        @Override
        protected DcsProvider provider() {
            Fault stalling =
                    Fault.breaking("W3")
                            .write(
                                    (sound, kind, value, guard, deadline) -> {
                                        if (FAILURES_LEFT.getAndDecrement() > 0) {
                                            long pid = ProcessHandle.current().pid();
                                            Programs.run(
                                                    List.of(
                                                            "sh",
                                                            "-c",
                                                            "kill -STOP $0; sleep 0.6; kill -CONT $0; sleep 0.1",
                                                            Long.toString(pid)));
                                            throw new DcsException.NotApplied("timed out");
                                        }
                                        return sound.dcs().write(kind, value, guard, deadline);
                                    });
            return new BrokenProvider("stalling", () -> stalling, store());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, PASSED, ''",
        "2, NOT_RUN, only with longer time limits",
        "3, FAILED, the machine was slow"
    })
    void theVerdictDependsOnHowOftenItFails(int failures, Verdict verdict, String reason) {
        FAILURES_LEFT.set(failures);
        System.setProperty("conformance.reports", reports.toString());
        try {
            TestVerdict result = SuiteRun.of(StallingSuite.class, "W3_aCreationIsApplied.*").get(0);

            assertThat(result.verdict()).as(result.reason()).isEqualTo(verdict);
            assertThat(result.reason()).contains(reason);
        } finally {
            System.clearProperty("conformance.reports");
        }
    }
}
