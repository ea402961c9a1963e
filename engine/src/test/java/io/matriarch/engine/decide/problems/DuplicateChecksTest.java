package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.decide.problems.Incident.onPrimary;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The problems of the primary name the address of a clone. */
class DuplicateChecksTest {
    private static final Duration A_WHILE = Duration.ofSeconds(30);
    private static final Problem NOT_STREAMING =
            new Problem(
                    "not_streaming",
                    Problem.Severity.WARNING,
                    Optional.of("b"),
                    Instant.EPOCH,
                    "",
                    "",
                    "",
                    Optional.empty());

    @Test
    void theOriginalIsOff() {
        Incident incident = onPrimary().where(s -> s.silentPeer("b")).walSender("b", "192.0.2.21");
        assertNamesTheClone(incident.after(A_WHILE).get(0), "member_unreachable");
    }

    @Test
    void theOriginalHasReturned() {
        Incident incident = onPrimary().reportedBy("b", NOT_STREAMING).walSender("b", "192.0.2.21");
        assertNamesTheClone(incident.after(A_WHILE).get(0), "duplicate_member");
    }

    @Test
    void theConnectionOfAnotherMemberIsNoClone() {
        Incident incident = onPrimary().reportedBy("b", NOT_STREAMING).walSender("c", "192.0.2.13");
        assertThat(incident.after(A_WHILE))
                .extracting(Problem::code)
                .doesNotContain("duplicate_member");
    }

    private static void assertNamesTheClone(Problem problem, String code) {
        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.evidence()).endsWith("named b comes from 192.0.2.21");
        assertThat(problem.remedy()).startsWith("if 192.0.2.21 is a copy of b");
    }
}
