package io.matriarch.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@link MemberWriter}s that share a ledger, each on its own thread, until it is stopped. */
public final class WriterGroup {
    /** The pause between two rows when an outage is measured. */
    private static final Duration MEASURING_PACE = Duration.ofMillis(5);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Ledger ledger;
    private final Duration pace;
    private final Ending ending = new Ending();
    private final List<Thread> threads = new ArrayList<>();

    public WriterGroup(Ledger ledger) {
        this(ledger, MEASURING_PACE);
    }

    public WriterGroup(Ledger ledger, Duration pace) {
        this.ledger = ledger;
        this.pace = pace;
    }

    /** Starts a writer for each member, which connects as a client on another host would. */
    public void startRemote(List<LabMember> members, String password) {
        members.forEach(member -> start(member, true, password));
    }

    /** Also starts a local writer for each member, which a network partition does not affect. */
    public void startRemoteAndLocal(Lab lab) {
        startRemote(lab.members(), lab.password());
        lab.members().forEach(member -> start(member, false, lab.password()));
    }

    private void start(LabMember member, boolean remote, String password) {
        Thread thread =
                new Thread(
                        new MemberWriter(member, remote, password, ledger, ending, pace),
                        "writer-" + member.name());
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Waits for the last writes, unless the caller is interrupted. */
    public void stop() {
        ending.tell();
        try {
            for (Thread thread : threads) {
                thread.join(STOP_TIMEOUT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
