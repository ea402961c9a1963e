package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a survey makes of a voter's report. The daemon depends on the words of the problems. */
class VoterReportTest {
    private static List<String> problems(String encoded) {
        VoterReport report = VoterReport.decode(encoded);
        assertThat(report.encode()).isEqualTo(encoded);
        MemberSurvey.Response voter =
                new MemberSurvey.Response(
                        Group.address("w:2222"), Optional.empty(), "", Optional.of(report));
        return MemberSurvey.diskProblems(voter).toList();
    }

    @Test
    void oneSlowFlushIsNoProblem() {
        assertThat(problems("flush_ms=900 typical_flush_ms=200")).isEmpty();
        assertThat(problems("flush_ms=900 link:a:2222=GOOD")).as("of an older release").isEmpty();
    }

    @Test
    void aSlowDiskIsAProblem() {
        assertThat(problems("flush_ms=0 typical_flush_ms=900"))
                .singleElement()
                .asString()
                .startsWith("Raft voter w:2222 has a slow disk: a flush of its log takes 900 ms;");
    }

    @Test
    void aWitnessNeedsTenPercentOrFiftyGigabytes() {
        String report = "flush_ms=0 free_bytes=%d total_bytes=%d";
        assertThat(problems(report.formatted(200L << 20, 1L << 30))).isEmpty();
        assertThat(problems(report.formatted(60L << 30, 1L << 40))).isEmpty();
        assertThat(problems(report.formatted(50L << 20, 1L << 30)))
                .singleElement()
                .asString()
                .startsWith("witness w:2222 has a nearly full disk: its raft.data_dir has 50 MB");
    }
}
