package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.ServerDiagnostics;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that problems are derived from.
 *
 * @param situation as for a decision
 * @param surveyed the other members were asked just now, and the situation has their responses
 * @param leaderServer the result of a direct connection to a leader whose daemon did not respond
 * @param unregisteredServers the same for each member of the term that has no member key
 * @param backups empty unless this member is the leader and has listed them
 */
public record ProblemFacts(
        Situation situation,
        boolean surveyed,
        ServerState leaderServer,
        Map<String, ServerState> unregisteredServers,
        ServerDiagnostics server,
        Dcs dcs,
        Optional<BackupState> backups) {

    /**
     * What this member knows about failures of the DCS.
     *
     * @param readError why the last read failed
     * @param writeError why the last write of the member key failed
     */
    public record Dcs(
            Optional<String> readError, Optional<String> writeError, DcsDiagnosis diagnosis) {}
}
