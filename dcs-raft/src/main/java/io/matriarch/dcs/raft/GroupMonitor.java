package io.matriarch.dcs.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out from the other members whether the local member was removed, or its whole group was
 * replaced. Raft itself sends no message in either case. Used by one thread.
 */
final class GroupMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMonitor.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** An ordinary election ends before the other members are asked. */
    private static final int CHECKS_PER_ELECTION = 3;

    private final RaftSettings settings;
    private final Address self;
    private final Wire wire;
    private long checksWithoutLeader;
    private List<Address> contacts;

    GroupMonitor(RaftSettings settings, Wire wire) {
        this.settings = settings;
        this.self = settings.self().orElseThrow();
        this.wire = wire;
        this.contacts = settings.partners();
    }

    /** The configured partners, and the voters of the last {@link #updateContacts}. */
    List<Address> contacts() {
        return contacts;
    }

    /**
     * Assigns the directory of a stopped member to the newest group. A member with data first asks
     * its partners, so that two members that return after a recovery do not revive their group.
     */
    void leaveIfReplaced(Path folder) throws IOException {
        GroupIdentity own = MemberFolder.group(folder);
        boolean voter = MemberFolder.hasData(folder);
        if (voter && wire.group().equals(own)) {
            settings.partners().stream()
                    .map(partner -> wire.admin().identify(partner, TIMEOUT))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        GroupIdentity newest = wire.group();
        if (!newest.isNewerThan(own)) {
            return;
        }
        MemberFolder.switchTo(folder, newest);
        if (voter) {
            LOG.error(
                    "the Raft group of member {} was replaced by a recovery at {}; this member has"
                            + " stopped voting, and its PostgreSQL follows the leader key of the new"
                            + " group; to make it a voter again, run: matriarchctl raft add CLUSTER {}",
                    self,
                    newest.recoveredAt().orElseThrow(),
                    self);
        }
    }

    /** Call after {@link #isRemoved}, when the member has been stopped. */
    void leaveAsRemoved(Path folder) throws IOException {
        MemberFolder.leave(folder);
        LOG.warn("Raft member {} was removed from the Raft group and has stopped voting", self);
    }

    /** Probes of these members update the {@link NewestGroup}. */
    List<Address> updateContacts(RaftServer.Division member) {
        contacts = others(member);
        return contacts;
    }

    /** Whether a leader with a quorum confirms that the member is no voter. Can take seconds. */
    boolean isRemoved(RaftServer.Division member) {
        List<Address> others = others(member);
        checksWithoutLeader = hasLeader(member) ? 0 : checksWithoutLeader + 1;
        boolean running = member.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
        if (running && checksWithoutLeader <= CHECKS_PER_ELECTION || others.isEmpty()) {
            return false;
        }
        try {
            return !Membership.contains(new Membership(wire, others, settings).voters(), self);
        } catch (IOException e) {
            LOG.debug("could not check whether {} is still a Raft voter", self, e);
            return false;
        }
    }

    private boolean hasLeader(RaftServer.Division member) {
        DivisionInfo info = member.getInfo();
        return info.getLifeCycleState() == LifeCycle.State.RUNNING
                && MemberSurvey.hasLeader(info.getRoleInfoProto(), settings.electionMax());
    }

    private List<Address> others(RaftServer.Division member) {
        Stream<Address> voters = member.getRaftConf().getAllPeers().stream().map(Group::address);
        return Stream.concat(voters, settings.partners().stream())
                .filter(other -> !other.equals(self))
                .distinct()
                .toList();
    }
}
