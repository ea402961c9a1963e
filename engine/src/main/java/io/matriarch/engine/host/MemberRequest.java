package io.matriarch.engine.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests about a node's files, its daemon and its PostgreSQL. */
public sealed interface MemberRequest extends HostRequest {
    /**
     * Where a member's PostgreSQL is to run.
     *
     * @param binDir empty text for the programs on the PATH
     * @param parameters in the format of {@code postgresql.conf}
     */
    record Postgres(String binDir, String dataDir, long port, String parameters, String pgpass) {}

    /**
     * @param postgres empty for a witness, and for a host that leaves the cluster
     */
    record Inspect(Optional<Postgres> postgres) implements MemberRequest {}

    /** Keeps other runs out until the agent's input ends, or reports {@link Fact#HOLDER}. */
    record Lock(String holder) implements MemberRequest {}

    record CheckParameters(String binDir, String parameters) implements MemberRequest {}

    record CheckLocales(String binDir, List<String> locales) implements MemberRequest {}

    /**
     * Runs {@code install.sh}, and enables the unit.
     *
     * @param files the contents of the node's directory
     * @param overwrite whether an edited configuration file is replaced
     * @param restart whether the running daemon needs a restart, which a later request does
     * @param parameters those for which PostgreSQL may need a restart
     */
    record Install(
            Map<String, String> files,
            boolean overwrite,
            boolean reload,
            boolean restart,
            List<String> parameters)
            implements MemberRequest, Change {}

    /** Starts or restarts the daemon. */
    record Start() implements MemberRequest, Change {}

    /** Runs the operator's shell command, and reports the end of its output. */
    record RunCommand(String command) implements MemberRequest, Change {}

    /** Asks how often systemd has restarted the daemon, and why the daemon has last exited. */
    record Exits() implements MemberRequest {}

    /**
     * Stops and disables the daemon, and deletes its secrets.
     *
     * @param listing the settings without secrets, which stay on the host
     */
    record Retire(String listing, String pgpass) implements MemberRequest, Change {}

    /**
     * @param files the contents by the names of {@link Marker}
     */
    record Mark(Map<String, String> files, boolean append) implements MemberRequest, Change {
        public static Mark of(Marker marker, String text) {
            return new Mark(Map.of(marker.name(), text), false);
        }
    }

    /**
     * @param marker the name of a {@link Marker}
     */
    record Unmark(String marker) implements MemberRequest, Change {}

    /** Asks for the files from which a lost directory is recovered. They have secrets. */
    record Export() implements MemberRequest {}

    /** Logs in over the Unix socket, or else at this host with each password in turn. */
    record Sql(
            String statements,
            String binDir,
            String dataDir,
            String host,
            String user,
            List<String> passwords)
            implements MemberRequest {}
}
