package io.matriarch.health;

import io.matriarch.election.Node;
import io.matriarch.faults.FrozenDisk;
import io.matriarch.lab.LabException;
import io.matriarch.lab.Signals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The ways in which a test makes PostgreSQL hang. The member's daemon keeps running. */
public enum Hang {
    ALL_PROCESSES_STOPPED("connection"),
    POSTMASTER_STOPPED("connection"),
    DATA_DISK_FROZEN("data_disk"),
    WAL_DISK_FROZEN("wal_disk");

    /** Ends a hang. */
    interface Thaw {
        void run() throws IOException, LabException;
    }

    private final String probe;

    Hang(String probe) {
        this.probe = probe;
    }

    /** The probe that must fail. Others can fail as well. */
    String probe() {
        return probe;
    }

    /** A process that waits for a frozen file system survives SIGKILL. */
    boolean isKillable() {
        return this == ALL_PROCESSES_STOPPED || this == POSTMASTER_STOPPED;
    }

    Thaw begin(HealthCluster cluster, Node node) throws IOException, LabException {
        return switch (this) {
            case ALL_PROCESSES_STOPPED -> stop(node, true);
            case POSTMASTER_STOPPED -> stop(node, false);
            case DATA_DISK_FROZEN -> freeze(cluster.dataDisk(node));
            case WAL_DISK_FROZEN -> freeze(cluster.walDisk(node));
        };
    }

    private static Thaw freeze(FrozenDisk disk) throws IOException {
        disk.freeze();
        return disk::thaw;
    }

    private static Thaw stop(Node node, boolean withChildren) throws LabException {
        ProcessHandle postmaster = ProcessHandle.of(node.postmaster()).orElseThrow();
        List<ProcessHandle> stopped = new ArrayList<>(List.of(postmaster));
        Signals.freeze(postmaster.pid());
        if (withChildren) {
            // A stopped postmaster neither starts nor reaps children, so the list is stable.
            for (ProcessHandle child : postmaster.children().toList()) {
                Signals.freeze(child.pid());
                stopped.add(child);
            }
        }
        return () -> {
            for (ProcessHandle process : stopped) {
                resume(process);
            }
        };
    }

    /** The daemon may have killed the process. */
    private static void resume(ProcessHandle process) throws LabException {
        try {
            if (process.isAlive()) {
                Signals.thaw(process.pid());
            }
        } catch (LabException e) {
            if (process.isAlive()) {
                throw e;
            }
        }
    }
}
