package io.matriarch.engine.port;

import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Interprets a backend's report about the DCS servers.
 *
 * <p>The quorum is not computed by counting, because a client may know only some of the servers, or
 * only a proxy. Instead, a backend reports a server that responds without a quorum as in trouble,
 * with the words {@code no quorum}. So one server without trouble shows that there is a quorum.
 *
 * <p>The SPI has no field for the disks of embedded Raft. That backend reports them as problems,
 * with the words {@code slow disk} or {@code nearly full disk}.
 */
public final class DcsServers {
    private static final String NO_QUORUM = "no quorum";

    private DcsServers() {}

    /**
     * @param embedded whether the DCS is embedded Raft
     */
    public static DcsDiagnosis diagnose(StoreReport report, boolean embedded) {
        List<Server> failing = failing(report);
        String evidence =
                failing.stream().map(DcsServers::describe).collect(Collectors.joining("; "));
        DcsDiagnosis.State state;
        if (embedded && failureTolerance(report) == 0) {
            state = DcsDiagnosis.State.NO_SPARE_VOTER;
        } else if (report.servers().isEmpty()) {
            state = DcsDiagnosis.State.UNKNOWN;
        } else if (failing.size() < report.servers().size()) {
            state = DcsDiagnosis.State.QUORUM;
        } else if (failing.stream().anyMatch(DcsServers::lacksQuorum)) {
            state = DcsDiagnosis.State.NO_QUORUM;
        } else {
            state = DcsDiagnosis.State.UNREACHABLE;
        }
        if (!embedded) {
            return new DcsDiagnosis(state, evidence, false);
        }
        return new DcsDiagnosis(
                state,
                evidence,
                true,
                report.servers(),
                problems(report, "slow disk"),
                problems(report, "nearly full disk"),
                Optional.empty());
    }

    /** The backend's problems with these words, without their remedies. */
    private static List<String> problems(StoreReport report, String words) {
        return report.problems().stream()
                .map(problem -> problem.split(";", 2)[0])
                .filter(problem -> problem.contains(words))
                .toList();
    }

    /** The servers that do not respond, or that respond without a quorum. */
    public static List<Server> failing(StoreReport report) {
        return report.servers().stream().filter(server -> server.trouble().isPresent()).toList();
    }

    /** Whether the server responds, but is not part of a quorum. */
    public static boolean lacksQuorum(Server server) {
        return server.trouble().filter(text -> text.contains(NO_QUORUM)).isPresent();
    }

    /**
     * How many more of the reported servers can fail before the rest is no majority. Negative if
     * the healthy servers are no majority of the reported ones.
     */
    public static int failureTolerance(StoreReport report) {
        int all = report.servers().size();
        return all - failing(report).size() - (all / 2 + 1);
    }

    private static String describe(Server server) {
        String error = server.trouble().orElseThrow().strip().replaceAll("\\s+", " ");
        return server.address() + ": " + error;
    }
}
