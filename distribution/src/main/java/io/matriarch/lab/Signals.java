package io.matriarch.lab;

import io.matriarch.conformance.server.ProcessFreezer;

/** Sends signals to processes, and reports a failure as a {@link LabException}. */
public final class Signals {
    private Signals() {}

    /** Stops a process until {@link #thaw}, and waits until it has stopped. */
    public static void freeze(long pid) throws LabException {
        try {
            ProcessFreezer.freeze(pid);
        } catch (IllegalStateException e) {
            throw new LabException("could not freeze process " + pid + ": " + e.getMessage(), e);
        }
    }

    public static void thaw(long pid) throws LabException {
        try {
            ProcessFreezer.thaw(pid);
        } catch (IllegalStateException e) {
            throw new LabException("could not thaw process " + pid + ": " + e.getMessage(), e);
        }
    }

    /** Sends SIGKILL. */
    public static void kill(long pid) throws LabException {
        if (!ProcessHandle.of(pid).map(ProcessHandle::destroyForcibly).orElse(false)) {
            throw new LabException("could not kill process " + pid);
        }
    }
}
