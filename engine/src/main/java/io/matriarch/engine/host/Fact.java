package io.matriarch.engine.host;

import java.util.Locale;
import java.util.Map;

/** What the host agent reports. A fact with several values has one on each line. */
public enum Fact {
    /** Why the agent could not be asked. Nothing else is known then. */
    UNREACHABLE,
    /** What is missing on the host. */
    ERROR,
    /** The programs or locales that the host lacks, or the directories that it must create. */
    MISSING,
    /** The installed configuration file: the member's, or pgBackRest's. */
    CONFIG,
    /** Of PostgreSQL's programs, or of pgBackRest. */
    VERSION,
    /** The daemon or the service of the virtual IP address runs. */
    RUNNING,
    /** The files of a feature that the host has, as {@code sha256sum} lists them. */
    CHECKSUMS,
    /** The same at the end of their last installation. */
    INSTALLED_CHECKSUMS,

    // A node.
    /** Why PostgreSQL cannot run as configured. */
    OBSTACLE,
    /** The commands that keep other units from starting PostgreSQL in the data directory. */
    BOOT_CONFLICT,
    /** The other servers that have the port now, or get it at the next boot. */
    PORT_CONFLICT,
    /** What may keep the member from starting at the next boot. */
    WARNING,
    ENABLED,
    /** The daemon runs a replaced package, or with old settings that it reads only at its start. */
    OUTDATED,
    /** {@code install.sh} has not written the configuration file. */
    MODIFIED,
    CA,
    CERTIFICATE,
    RELOAD_DUE,
    /** The installed parameters for which PostgreSQL may still need a restart. */
    PARAMETERS_DUE,
    /** The parameters that {@code ALTER SYSTEM} has set. */
    ALTERED,
    /** The parameters that this PostgreSQL changes without a restart. */
    RELOADABLE,
    /** An interrupted run has turned maintenance mode on. */
    PAUSED,
    /** The takeover of this host's server has begun, and is not complete. */
    TAKEOVER,
    /** PostgreSQL runs in the data directory, and no daemon has started it. */
    FOREIGN_SERVER,
    /** Of the run that has last changed this host. */
    REVISION,
    /** Of the passwords that this run had. */
    PASSWORDS_CHECKSUM,
    /** The {@code cluster.yml} of this run. */
    CLUSTER_FILE,
    /** The section {@code bootstrap} of {@code cluster.yml}, as far as it was applied. */
    BOOTSTRAP,
    /** The other run that has this host's lock. */
    HOLDER,
    DATA_VERSION,
    SYSTEM_ID,
    /** How often systemd has restarted the daemon. */
    RESTARTS,
    ROWS,
    OUTPUT,
    /** The values that {@code cluster.yml} refers to. */
    PASSWORDS,
    /** The node's certificate with its key. */
    KEY_PAIR,

    // Backups.
    /** Of the directory with the backup files. It is the same under each name of the host. */
    DIRECTORY_ID,
    /** The location of the repository in the installed files. */
    REPOSITORY,
    /** The state of the checks of the installed files, until they have passed. */
    CHECK_DUE,
    BACKUP_RUNNING,
    /** The running members that a repository host would no longer back up. */
    FORMER_MEMBERS,
    /** The CA of the cluster that a repository host serves under this name. */
    CLUSTER_CA,
    /** The TLS server is stopped or disabled, runs a replaced program, or lacks its directory. */
    SERVER_DUE,
    /** The timers that are enabled and running. */
    TIMERS,
    /** The type of the repository's file system, if that is on a local disk. */
    LOCAL_DISK,
    /** The cron tables that mention pgBackRest. */
    CRON,
    /** The files of PostgreSQL have an {@code archive_command}. */
    ARCHIVE_COMMAND,
    CPUS,
    /** The host has a global IPv6 address. */
    IPV6,
    /** The JSON of {@code pgbackrest info}. */
    INFO,
    /** The directories of the backups in the repository. */
    DIRECTORIES,
    /** Why the repository could not be read. */
    UNREADABLE,

    // The virtual IP address.
    UNIT,
    /** Why the running service cannot add the address. */
    SERVICE_ERROR,
    /** The routes that match the address. */
    ROUTES,
    /** The same in the kernel's table of the host's own addresses. */
    OWN_ROUTES,
    /** The MAC address of the device that has the address. */
    NEIGHBOR,
    /** The firewall has blocked the probe for this address. */
    NOT_SENT,
    CONNECTED,
    FAILED;

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Empty text if it was not reported. */
    public String in(Map<String, String> facts) {
        return facts.getOrDefault(key(), "");
    }
}
