package io.matriarch.engine.config;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The {@code postgresql} section, local and dynamic merged by the rules of precedence.
 *
 * @param listen where PostgreSQL listens
 * @param connectAddress what other members connect to
 * @param proxyAddress a local pooler
 * @param dataDir absolute
 * @param configDir absolute; dataDir unless set
 * @param configBaseName {@code postgresql}
 * @param binDir empty = PATH
 * @param binNames tool to file name, only those that differ
 * @param database for own connections
 * @param pgpass file that passwords for replication are written to
 * @param superuser own connections
 * @param replication replication connections
 * @param rewind pg_rewind's connection; the superuser's unless set
 * @param parameters effective server parameters as PostgreSQL text: controlled ones from the
 *     dynamic document (or their defaults) win over anything local
 * @param roleParameters suffix (primary, replica, standby_leader) to parameters merged over
 * @param pgHba lines; empty = leave the file alone
 * @param pgIdent lines; empty = leave the file alone
 * @param customConf file included instead of the base configuration
 * @param recoveryConf recovery parameters
 * @param callbacks event ({@code on_start} ...) to command
 * @param prePromote command
 * @param beforeStop command
 * @param pgCtlTimeout start timeout
 * @param archiveStallTimeout how long a command for the WAL archive may transfer no data
 * @param usePgRewind whether a former primary may be rewound
 * @param rewindOptions words for pg_rewind, already checked
 * @param removeOnRewindFailure wipe and clone after a failed rewind
 * @param removeOnDivergedTimelines wipe and clone instead of a rewind
 * @param useSlots member slots
 * @param createReplicaMethods in order
 * @param methodSections custom method name to its section in file order
 * @param basebackupOptions words for pg_basebackup, already checked
 * @param useUnixSocket own connections by socket
 * @param rolePgHba suffix as above to the lines that take the place of pgHba
 * @param rolePgIdent likewise
 * @param pgHosts lines of pg_hosts.conf; empty if the file is not managed
 * @param rolePgHosts by suffix, the lines that replace pgHosts
 * @param krbsrvname service name for Kerberos
 * @param useUnixSocketRepl own replication connections by socket
 * @param site that this cluster follows, if it is a standby cluster
 */
public record PostgresConfig(
        HostPort listen,
        HostPort connectAddress,
        Optional<HostPort> proxyAddress,
        String dataDir,
        String configDir,
        String configBaseName,
        String binDir,
        Map<String, String> binNames,
        String database,
        String pgpass,
        Credentials superuser,
        Credentials replication,
        Credentials rewind,
        Map<String, String> parameters,
        Map<String, Map<String, String>> roleParameters,
        List<String> pgHba,
        List<String> pgIdent,
        Optional<String> customConf,
        Map<String, String> recoveryConf,
        Map<String, String> callbacks,
        Optional<String> prePromote,
        Optional<String> beforeStop,
        Duration pgCtlTimeout,
        Optional<Duration> archiveStallTimeout,
        boolean usePgRewind,
        List<String> rewindOptions,
        boolean removeOnRewindFailure,
        boolean removeOnDivergedTimelines,
        boolean useSlots,
        List<String> createReplicaMethods,
        Map<String, Map<String, Object>> methodSections,
        List<String> basebackupOptions,
        boolean useUnixSocket,
        Map<String, List<String>> rolePgHba,
        Map<String, List<String>> rolePgIdent,
        List<String> pgHosts,
        Map<String, List<String>> rolePgHosts,
        Optional<String> krbsrvname,
        boolean useUnixSocketRepl,
        Optional<OtherSite> site) {
    /** Flags of a method's section. They say how it is used; the program is not made for them. */
    public static final String KEEP_DATA = "keep_data";

    public static final String NO_PARAMS = "no_params";
    public static final String NO_LEADER = "no_leader";
    public static final List<String> METHOD_FLAGS = List.of(KEEP_DATA, NO_PARAMS, NO_LEADER);

    public boolean methodFlag(String method, String flag) {
        return Words.on(methodSections.getOrDefault(method, Map.of()).get(flag));
    }

    /** The methods that make a replica from a backup while nobody leads, in order. */
    public List<String> methodsWithoutLeader() {
        return createReplicaMethods.stream()
                .filter(method -> methodFlag(method, NO_LEADER))
                .toList();
    }

    /** Lines for a server in this role; empty = leave the file alone. */
    public List<String> pgHba(Role role) {
        return rolePgHba.getOrDefault(suffix(role), pgHba);
    }

    /** Likewise. */
    public List<String> pgIdent(Role role) {
        return rolePgIdent.getOrDefault(suffix(role), pgIdent);
    }

    /** The lines of pg_hosts.conf for this role; empty if the file is not managed. */
    public List<String> pgHosts(Role role) {
        return rolePgHosts.getOrDefault(suffix(role), pgHosts);
    }

    /** Of the settings for one role; a demoted primary counts as a replica. */
    public static String suffix(Role role) {
        switch (role) {
            case PRIMARY:
            case PROMOTED:
                return "primary";
            case STANDBY_LEADER:
                return "standby_leader";
            default:
                return "replica";
        }
    }

    /** {@code postgres://host:port/database}. */
    public String connUrl() {
        return "postgres://" + connectAddress + "/" + database;
    }

    /** Like {@link #connUrl()}, through the local pooler. */
    public Optional<String> proxyUrl() {
        return proxyAddress.map(address -> "postgres://" + address + "/" + database);
    }

    /** The same, reached in another way. */
    public PostgresConfig reachedAt(
            HostPort otherListen,
            HostPort otherConnectAddress,
            String otherDatabase,
            Map<String, String> otherParameters) {
        return new PostgresConfig(
                otherListen,
                otherConnectAddress,
                proxyAddress,
                dataDir,
                configDir,
                configBaseName,
                binDir,
                binNames,
                otherDatabase,
                pgpass,
                superuser,
                replication,
                rewind,
                otherParameters,
                roleParameters,
                pgHba,
                pgIdent,
                customConf,
                recoveryConf,
                callbacks,
                prePromote,
                beforeStop,
                pgCtlTimeout,
                archiveStallTimeout,
                usePgRewind,
                rewindOptions,
                removeOnRewindFailure,
                removeOnDivergedTimelines,
                useSlots,
                createReplicaMethods,
                methodSections,
                basebackupOptions,
                useUnixSocket,
                rolePgHba,
                rolePgIdent,
                pgHosts,
                rolePgHosts,
                krbsrvname,
                useUnixSocketRepl,
                site);
    }

    /** Whether the server offers TLS, or the replication role requires encryption. */
    public boolean encryptsReplication() {
        return Words.on(parameters.get("ssl"))
                || Stream.of("sslmode", "gssencmode")
                        .flatMap(key -> replication.get(key).stream())
                        .anyMatch(Set.of("require", "verify-ca", "verify-full")::contains);
    }

    @Override
    public String toString() {
        return "PostgresConfig[" + dataDir + " at " + listen + "]";
    }
}
