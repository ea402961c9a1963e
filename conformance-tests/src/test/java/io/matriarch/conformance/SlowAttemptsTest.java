package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.report.TestVerdict;
import io.matriarch.conformance.report.Verdict;
import io.matriarch.conformance.server.Programs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A test runs again if a stall or slow calls can explain its failure. The delays are real. */
@Tag("long")
class SlowAttemptsTest {
    private static final AtomicInteger FAILURES_LEFT = new AtomicInteger();

    @TempDir private Path reports;

    private static void stall() {
        long pid = ProcessHandle.current().pid();
        Programs.run(
                List.of(
                        "sh",
                        "-c",
                        "kill -STOP $0; sleep 0.6; kill -CONT $0; sleep 0.1",
                        Long.toString(pid)));
    }

    /** It loses its first lease just after it has granted it, and then the JVM is frozen. */
    static class EarlyEndSuite extends MemoryConformanceTest {
        @Override
        protected Duration ttl() {
            return Duration.ofSeconds(4);
        }

        @Override
        protected DcsProvider provider() {
            Fault early =
                    Fault.breaking("L13")
                            .acquire(
                                    (sound, seen, deadline) -> {
                                        Outcome<Lease> outcome =
                                                sound.dcs().acquire(seen, deadline);
                                        if (FAILURES_LEFT.getAndDecrement() > 0) {
                                            sound.removeLeader();
                                            stall();
                                        }
                                        return outcome;
                                    });
            return new BrokenProvider("early", () -> early, store());
        }
    }

    /** Its first writes time out, while the whole JVM is frozen. */
    static class StallingSuite extends MemoryConformanceTest {
        @Override
        protected DcsProvider provider() {
            Fault stalling =
                    Fault.breaking("W3")
                            .write(
                                    (sound, kind, value, guard, deadline) -> {
                                        if (FAILURES_LEFT.getAndDecrement() > 0) {
                                            stall();
                                            throw new DcsException.NotApplied("timed out");
                                        }
                                        return sound.dcs().write(kind, value, guard, deadline);
                                    });
            return new BrokenProvider("stalling", () -> stalling, store());
        }
    }

    /** Correct, but its first call of one kind responds after the lease has expired. */
    static class SlowSuite extends MemoryConformanceTest {
        @Override
        protected DcsProvider provider() {
            Fault slow =
                    Fault.breaking("L11")
                            .client(
                                    sound ->
                                            new Wrapped(sound) {
                                                @Override
                                                public Outcome<Outcome.Done> release(
                                                        Lease lease,
                                                        Optional<Value> lastStatus,
                                                        Deadline deadline) {
                                                    return late(
                                                            super.release(
                                                                    lease, lastStatus, deadline));
                                                }

                                                @Override
                                                public Outcome<Outcome.Done> touch(
                                                        MemberEntry me, Deadline deadline) {
                                                    return late(super.touch(me, deadline));
                                                }
                                            });
            return new BrokenProvider("slow", () -> slow, store());
        }

        private <T> T late(T response) {
            if (FAILURES_LEFT.getAndDecrement() > 0) {
                RealTime.pass(ttl().plusMillis(50));
            }
            return response;
        }
    }

    /** Its first release removes the key of another holder, as after a race. */
    static class RacySuite extends MemoryConformanceTest {
        @Override
        protected Duration ttl() {
            return Duration.ofMinutes(1);
        }

        @Override
        protected DcsProvider provider() {
            Fault racy =
                    Fault.breaking("L11")
                            .release(
                                    (sound, lease, lastStatus, deadline) -> {
                                        if (FAILURES_LEFT.getAndDecrement() > 0) {
                                            RealTime.pass(Duration.ofSeconds(1));
                                            sound.removeLeader();
                                        }
                                        return sound.dcs().release(lease, lastStatus, deadline);
                                    });
            return new BrokenProvider("racy", () -> racy, store());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "L11_releaseByAnotherLeavesTheHolder",
                "M1_touchCreatesAndUpdatesTheOwnRecord",
                "M3_anUnchangedRecordIsNotWrittenAgain"
            })
    void aKeyThatExpiresDuringSlowCallsIsNotBlamed(String test) {
        TestVerdict result = run(SlowSuite.class, test, 1);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void aBackendThatIsAlwaysSlowIsNotTested() {
        TestVerdict result =
                run(SlowSuite.class, "L11_releaseByAnotherLeavesTheHolder", Integer.MAX_VALUE);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.NOT_RUN);
    }

    @Test
    void noStallExcusesALeaseThatEndsEarly() {
        TestVerdict result = run(EarlyEndSuite.class, "L13_anAbandonedLease.*", 1);

        assertThat(result.verdict()).isEqualTo(Verdict.FAILED);
    }

    @Test
    void aFailureDuringAValidLeaseIsNotRepeated() {
        TestVerdict result = run(RacySuite.class, "L11_releaseByAnotherLeavesTheHolder", 1);

        assertThat(result.verdict()).isEqualTo(Verdict.FAILED);
    }

    @ParameterizedTest
    @CsvSource({
        "1, PASSED, ''",
        "2, NOT_RUN, only with longer time limits",
        "3, FAILED, the machine was slow"
    })
    void theVerdictDependsOnHowOftenItFails(int failures, Verdict verdict, String reason) {
        TestVerdict result = run(StallingSuite.class, "W3_aCreationIsApplied.*", failures);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(verdict);
        assertThat(result.reason()).contains(reason);
    }

    private TestVerdict run(Class<?> suite, String test, int failures) {
        FAILURES_LEFT.set(failures);
        System.setProperty("conformance.reports", reports.toString());
        try {
            return SuiteRun.of(suite, test).get(0);
        } finally {
            System.clearProperty("conformance.reports");
        }
    }
}
