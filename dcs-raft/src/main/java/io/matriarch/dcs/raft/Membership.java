package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the voters of the Raft group, and the records of which other addresses may
 * become voters. Every method needs a quorum. Used by one thread.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration QUESTION = Duration.ofSeconds(2);
    private static final Duration MAJORITY = Duration.ofSeconds(5);
    private static final Duration CHANGE = Duration.ofSeconds(8);

    /**
     * The records are ordinary keys, so older releases replicate them. The path of a cluster begins
     * with a slash, so no cluster can overwrite or purge them.
     */
    private static final String RECORDS = "raft-admissions";

    /** Whether an address that is no voter may become one. */
    enum Admission {
        ADMITTED,
        REMOVED
    }

    private final Wire wire;
    private final Submission log;
    private final Duration longestChange;
    private OptionalLong busySince = OptionalLong.empty();

    /**
     * @param members where to look for the leader; not empty
     */
    Membership(Wire wire, List<Address> members, RaftSettings settings) {
        this.wire = wire;
        this.log = new Submission(wire, members, Ticker.system());
        // The library gives up a change whose new member is unreachable for three election times.
        this.longestChange = CHANGE.plus(settings.electionMax().multipliedBy(3));
    }

    /** The current voters, according to a leader that has just reached a majority. */
    List<RaftPeer> voters() throws IOException {
        Route leader = confirmedLeader();
        RaftConfigurationProto configuration =
                wire.admin(leader)
                        .info(leader.member(), QUESTION)
                        .flatMap(GroupInfoReply::getConf)
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                leader.member()
                                                        + " did not return the Raft voters"));
        if (configuration.getOldPeersCount() > 0) {
            throw new IOException("another membership change is in progress");
        }
        return configuration.getPeersList().stream().map(ProtoUtils::toRaftPeer).toList();
    }

    static boolean contains(List<RaftPeer> voters, Address member) {
        return voters.stream().anyMatch(peer -> peer.getId().equals(Group.id(member)));
    }

    static List<RaftPeer> without(List<RaftPeer> voters, Address member) {
        return voters.stream().filter(peer -> !peer.getId().equals(Group.id(member))).toList();
    }

    Map<Address, Admission> admissions() throws IOException {
        Map<Address, Admission> admissions = new LinkedHashMap<>();
        for (Reply.Found found : ((Reply.View) read(new Command.Read(RECORDS))).entries()) {
            admissions.put(Group.address(found.key()), Admission.valueOf(found.text()));
        }
        return admissions;
    }

    /** The admitted addresses in one member's copy of the state, which needs no quorum. */
    static Stream<Address> admittedIn(RatisMachine machine) {
        return machine.keysOf(RECORDS).entrySet().stream()
                .filter(entry -> entry.getValue().equals(Admission.ADMITTED.name()))
                .map(entry -> Group.address(entry.getKey()));
    }

    /**
     * @param admission empty to delete the record
     */
    void record(Address member, Optional<Admission> admission) throws IOException {
        put(RECORDS, member.toString(), admission.map(Admission::name));
    }

    /** Writes or deletes any key, unconditionally. */
    void put(String path, String key, Optional<String> text) throws IOException {
        Command put = new Command.Put(path, key, text, new Command.Condition.Always());
        String what = "write the key " + path + "/" + key;
        try {
            if (log.write(put, what, deadline()).reply() instanceof Reply.Refused refused) {
                throw new IOException("could not " + what + ": " + refused.detail());
            }
        } catch (DcsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Asks only a leader that has just reached a majority. A change that no majority confirms stays
     * in the leader's log. The next leader that finds it there keeps replicating to a removed
     * member, and then cannot add that member.
     */
    void change(List<RaftPeer> from, List<RaftPeer> to) throws IOException {
        Route leader = confirmedLeader();
        try {
            wire.admin(leader).change(leader.member(), from, to, CHANGE);
            busySince = OptionalLong.empty();
        } catch (AdminCalls.Stuck e) {
            requestElection(leader);
            throw e;
        } catch (AdminCalls.Busy e) {
            // A change for a member that has stopped meanwhile never ends.
            long since = busySince.orElseGet(System::nanoTime);
            busySince = OptionalLong.of(since);
            if (System.nanoTime() - since > longestChange.toNanos()) {
                requestElection(leader);
            }
            throw e;
        } catch (IOException e) {
            busySince = OptionalLong.empty();
            throw e;
        }
    }

    private void requestElection(Route leader) throws IOException {
        LOG.warn(
                "the Raft leader cannot complete a membership change; requesting a new Raft"
                        + " election from {}",
                leader.member());
        busySince = OptionalLong.empty();
        wire.admin(leader).transferLeadership(leader.member(), Optional.empty(), QUESTION);
    }

    /** The route to the member that has just had an entry confirmed by a majority. */
    Route confirmedLeader() throws IOException {
        read(new Command.CountSessions());
        return log.leader();
    }

    private Reply read(Command command) throws IOException {
        try {
            return log.read(command, "reach a majority of the Raft members", deadline()).reply();
        } catch (DcsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Deadline deadline() {
        return Deadline.after(Ticker.system(), MAJORITY);
    }
}
