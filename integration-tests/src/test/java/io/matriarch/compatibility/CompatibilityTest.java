package io.matriarch.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.Programs;
import io.matriarch.endtoend.Course;
import io.matriarch.lab.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Leads a cluster of ours and one of the peer through the same states and compares what both
 * answer. A difference is declared in {@link MeantDifferences}, or a fault.
 */
@Tag("real")
@Tag("long")
class CompatibilityTest {
    private static final Path PAGE = Path.of("..", "docs", "compatibility.md");
    private static final Path SURPRISES = Path.of("target", "compatibility-surprises.txt");
    private static final String BEGIN = "## What was compared\n";
    private static final String WRITE = "compatibility.write";

    @Test
    void thePageSaysWhatIsSeen() throws Exception {
        assumePrograms();
        try (Both both = Both.prepare(Course.home())) {
            both.start();
            String peer = both.each(RestSights::peerVersion).peers();
            Report report = new Report(MeantDifferences.ALL);
            Helps helps = Helps.read(both, report);
            try {
                Stages stages =
                        new Stages(both, new Comparison(both, report), new ToolSights(helps));
                stages.all();
            } finally {
                // Also if a state was not reached: what was seen before may tell why.
                Files.write(SURPRISES, report.surprises());
            }
            assertThat(report.surprises()).as("undeclared differences").isEmpty();
            holds(BEGIN + introduction(peer, Stages.NAMES) + report.text());
        }
    }

    static String introduction(String peer, String states) {
        return "\n"
                + "An automated test runs two clusters of three members on etcd, one with"
                + " Matriarch and one with Patroni "
                + peer
                + ". It sends both the same requests and commands, writes the tables below, and"
                + " fails on any difference that is not listed. The clusters are compared in these"
                + " states:\n\n"
                + states
                + "\n";
    }

    private static void holds(String seen) throws Exception {
        String page = Files.readString(PAGE);
        int begin = page.indexOf(BEGIN);
        assertThat(begin).as("no '" + BEGIN.strip() + "' in " + PAGE).isPositive();
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(PAGE, page.substring(0, begin) + seen);
            return;
        }
        assertThat(page.substring(begin))
                .as(PAGE + " is out of date; -D" + WRITE + "=true regenerates it")
                .isEqualTo(seen);
    }

    private static void assumePrograms() {
        Course.assumePostgres();
        Assumptions.assumeTrue(
                Peer.find().isPresent(), "no Patroni on this machine; dev/patroni installs one");
        Programs.assumeInstalled("etcdctl", "install etcd-client");
    }
}
