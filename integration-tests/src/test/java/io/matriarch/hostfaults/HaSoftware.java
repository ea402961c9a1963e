package io.matriarch.hostfaults;

import io.matriarch.election.OldRelease;
import io.matriarch.faults.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The daemon and the DCS that run on the hosts. */
interface HaSoftware {
    /** The name of the build under test. */
    String CURRENT = "current";

    /**
     * @param name {@link #CURRENT}, {@code patroni}, or the commit of an {@link OldRelease}
     */
    static HaSoftware install(String name, FaultyHosts hosts)
            throws IOException, InterruptedException {
        if (name.equals(CURRENT)) {
            return new MatriarchOnRaft(hosts, Product.home());
        }
        if (name.equals("patroni")) {
            return new PatroniOnEtcd(hosts);
        }
        String error = "unknown software \"%s\"; use current, patroni or the commit of a release";
        OldRelease release =
                OldRelease.withCommit(name)
                        .orElseThrow(() -> new IllegalArgumentException(error.formatted(name)));
        return new MatriarchOnRaft(hosts, release.home());
    }

    /** The length of the leader lease. */
    Duration lease();

    /** The name of the directory with the Raft log, on each host's disk. */
    String raftDirectory();

    /** The distribution whose {@code matriarchctl} generates the configuration files. */
    Path generator();

    /** The arguments of {@code generate cluster} that depend on the software. */
    List<String> generatorOptions(String commonSettings) throws IOException;

    /** The command line of each service on a host, by name. One is {@link Services#DAEMON}. */
    Map<String, List<String>> services(String host, Path configuration);

    /**
     * Makes the host the Raft leader.
     *
     * @return empty if it now leads two healthy voters, and otherwise the reason
     */
    Optional<String> moveRaftLeader(String host) throws IOException, InterruptedException;

    /** Something that a test does to the cluster. */
    interface Action {
        void run() throws InterruptedException;
    }

    /**
     * Runs the action, which may stop a daemon, and waits for a Raft leader.
     *
     * @return the longest time without a Raft leader; empty if the daemon is not a voter
     */
    Optional<Duration> timeWithoutRaftLeader(Action action)
            throws IOException, InterruptedException;
}
