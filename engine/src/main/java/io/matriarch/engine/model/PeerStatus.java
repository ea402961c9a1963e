package io.matriarch.engine.model;

import java.util.List;
import java.util.Optional;

/**
 * A member's answer to {@code GET /patroni}, as far as a race reads it.
 *
 * @param running its server answers; all positions are zero if it does not
 * @param runningAsPrimary its server is up and not in recovery
 * @param lsn the larger of received and replayed; zero for a primary
 * @param replayed zero for a primary
 * @param timeline of what was replayed, if nothing is being received; 0 when unknown
 * @param tags its tags
 * @param watchdogFailed it requires a watchdog and has none
 * @param patroni its daemon is not one of Matriarch
 * @param election empty for Patroni and for older releases
 * @param problems those that it has found; only the choice of synchronous standbys depends on them
 * @param sender who it says that it is
 * @param hasVirtualIp its host has the virtual IP address; no decision depends on that
 */
public record PeerStatus(
        boolean running,
        boolean runningAsPrimary,
        Lsn lsn,
        Lsn replayed,
        int timeline,
        Tags tags,
        boolean watchdogFailed,
        boolean patroni,
        Optional<ElectionReport> election,
        List<Problem> problems,
        Sender sender,
        boolean hasVirtualIp) {

    /** The identity in a response. A field is empty if the response lacks it. */
    public record Sender(Optional<String> name, Optional<String> scope, Optional<String> systemId) {
        /** Of a response without any of these fields. */
        public static final Sender UNKNOWN =
                new Sender(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** What keeps a member from leading, whatever WAL it has. */
    public enum Impediment {
        STOPPED,
        NOFAILOVER,
        /** It cannot enforce a setting that protects data, such as a required watchdog. */
        UNPROTECTED,
        /** It stays out of an election while another member can lead. */
        ABSTAINS;

        /** Whether only an operator can remove it. */
        public boolean lasts() {
            return this == NOFAILOVER || this == UNPROTECTED;
        }
    }

    public PeerStatus {
        problems = List.copyOf(problems);
    }

    /** A response that does not name its sender. */
    public PeerStatus(
            boolean running,
            boolean runningAsPrimary,
            Lsn lsn,
            Lsn replayed,
            int timeline,
            Tags tags,
            boolean watchdogFailed,
            boolean patroni,
            Optional<ElectionReport> election,
            List<Problem> problems) {
        this(
                running,
                runningAsPrimary,
                lsn,
                replayed,
                timeline,
                tags,
                watchdogFailed,
                patroni,
                election,
                problems,
                Sender.UNKNOWN,
                false);
    }

    /** Of a member of Matriarch whose server has replayed all that it received. */
    public PeerStatus(
            boolean running,
            boolean runningAsPrimary,
            Lsn lsn,
            int timeline,
            Tags tags,
            boolean watchdogFailed) {
        this(
                running,
                runningAsPrimary,
                lsn,
                lsn,
                timeline,
                tags,
                watchdogFailed,
                false,
                Optional.empty(),
                List.of());
    }

    /** The end of its WAL, if it is known. */
    public Optional<WalPosition> wal() {
        return election.isPresent()
                ? election.get().wal()
                : Optional.of(WalPosition.withoutHistory(timeline, lsn))
                        .filter(any -> !lsn.isZero());
    }

    /** It accepts writes, or may start to without another election. */
    public boolean mayWrite() {
        return runningAsPrimary || election.filter(ElectionReport::mayWrite).isPresent();
    }

    /** Its data directory is known not to be empty. */
    public boolean hasData() {
        return running || election.filter(ElectionReport::hasData).isPresent();
    }

    /** Empty if only its WAL decides whether it can lead. */
    public Optional<Impediment> impediment() {
        if (!running) {
            return Optional.of(Impediment.STOPPED);
        }
        if (tags.nofailover()) {
            return Optional.of(Impediment.NOFAILOVER);
        }
        if (election.filter(ElectionReport::abstains).isPresent()) {
            return Optional.of(Impediment.ABSTAINS);
        }
        return watchdogFailed ? Optional.of(Impediment.UNPROTECTED) : Optional.empty();
    }
}
