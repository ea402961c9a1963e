package io.matriarch.dcs.zookeeper;

import io.matriarch.spi.DcsException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/**
 * Makes the folders above a znode. They are persistent: ZooKeeper removes empty containers on its
 * own, between one request and the next.
 */
record Folders(List<ACL> acl) {
    /**
     * @throws DcsException.Misconfigured if the last folder is missing because this client may not
     *     make one of them
     */
    void make(Calls.Round round, String path) {
        List<String> above = Paths.above(path);
        List<CompletableFuture<Answer<Stat>>> sent =
                above.stream()
                        .map(folder -> round.live().create(folder, "", acl, CreateMode.PERSISTENT))
                        .toList();
        // All are on their way at once, and most exist already: answers in the order of sending.
        Optional<DcsException.Misconfigured> forbidden = Optional.empty();
        boolean stands = false;
        for (CompletableFuture<Answer<Stat>> reply : sent) {
            try {
                Answer<Stat> answer = round.answer(reply);
                stands = answer.ok() || answer.is(Code.NODEEXISTS);
            } catch (DcsException.Misconfigured e) {
                // A folder that exists may be closed to this client, as long as the last one is
                // not.
                stands = false;
                forbidden = forbidden.or(() -> Optional.of(e));
            }
        }
        String last = above.get(above.size() - 1);
        if (stands || round.answer(round.live().stat(last)).ok()) {
            return;
        }
        if (forbidden.isPresent()) {
            throw forbidden.get();
        }
        throw new Lost("the parent znodes of " + path + " were removed concurrently");
    }
}
