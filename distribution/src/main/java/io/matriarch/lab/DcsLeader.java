package io.matriarch.lab;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Finds the host that leads embedded Raft or etcd, in a lab that has a voter on every host. */
final class DcsLeader {
    private final Lab lab;
    private final LabStore store;

    DcsLeader(Lab lab, LabStore store) {
        this.lab = lab;
        this.store = store;
    }

    /** Returns the name of that host's member, when all voters have joined. */
    String await(Duration timeout) throws LabException, InterruptedException {
        long since = System.nanoTime();
        while (true) {
            try {
                return store instanceof TlsEtcdStore etcd ? etcd.leader() : raftLeader();
            } catch (IOException e) {
                if (System.nanoTime() - since > timeout.toNanos()) {
                    throw new LabException(store.title() + " is not healthy: " + e.getMessage(), e);
                }
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private String raftLeader() throws IOException, LabException, InterruptedException {
        String status = lab.tool("", "raft", "status").output();
        long followers = status.lines().filter(row -> row.contains("| follower ")).count();
        for (LabMember member : lab.members()) {
            String leads = ".*:" + member.storePort() + " .*\\| leader .*";
            if (followers == lab.members().size() - 1
                    && status.lines().anyMatch(row -> row.matches(leads))) {
                return member.name();
            }
        }
        throw new IOException(status);
    }
}
