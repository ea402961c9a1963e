package io.matriarch.dcs.raft;

import io.matriarch.backend.CommaList;
import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member without data into the store.
 *
 * <p>A member whose disk was lost has forgotten what it promised. If it voted at once, it and a
 * member that lagged behind could elect a leader without entries that were acknowledged. So it
 * votes only if the store is new, which all others must confirm; else it has itself taken out of
 * the store and added again, by which it gets the log before it has a vote.
 */
final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration QUESTION = Duration.ofSeconds(2);
    private static final Duration MAJORITY = Duration.ofSeconds(5);
    private static final Duration CHANGE = Duration.ofSeconds(8);
    private static final Duration GONE = Duration.ofSeconds(10);
    private static final int TELL_EVERY = 20;

    private final RaftSettings settings;
    private final Path unfinished;
    private final Address self;
    private final RaftServer server;
    private final Wire wire;
    private final BooleanSupplier over;
    private final Silence silence = new Silence();
    private boolean inside;
    private OptionalLong busySince = OptionalLong.empty();
    private int rounds;

    /**
     * @param unfinished a file that exists while this member is inside without a vote
     * @param server started, without any group
     * @param over whether nobody wants it any more, or it cannot go on
     */
    Joining(
            RaftSettings settings,
            Path unfinished,
            RaftServer server,
            Wire wire,
            BooleanSupplier over) {
        this.settings = settings;
        this.unfinished = unfinished;
        this.self = settings.self().orElseThrow();
        this.server = server;
        this.wire = wire;
        this.over = over;
    }

    /** Returns when this member takes part, or cannot any more. */
    void run() throws InterruptedException {
        while (!over.getAsBoolean()) {
            try {
                if (round()) {
                    return;
                }
            } catch (IOException e) {
                tell("is waiting to join the Raft group: " + ErrorText.of(e));
            }
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        }
    }

    private void tell(String what) {
        if (rounds++ % TELL_EVERY == 0) {
            LOG.warn("Raft member {} {}", self, what);
        } else {
            LOG.debug("Raft member {} {}", self, what);
        }
    }

    /** What one other member said. */
    private record Heard(Address from, GroupInfoReply info) {}

    private boolean round() throws IOException {
        List<Address> silent = new ArrayList<>();
        Optional<Heard> established = Optional.empty();
        for (Address partner : settings.partners()) {
            try {
                Optional<GroupInfoReply> info = wire.info(partner, QUESTION);
                if (info.filter(Joining::hasLog).isPresent()) {
                    established = Optional.of(new Heard(partner, info.get()));
                }
            } catch (IOException e) {
                LOG.debug("could not ask {} whether the Raft group already exists", partner, e);
                silent.add(partner);
            }
        }
        if (established.isPresent()) {
            return join(established.get());
        }
        if (!silent.isEmpty()) {
            tell(
                    "has no data and is waiting for "
                            + CommaList.of(silent)
                            + ": a new Raft group starts only when all its members are running");
            return false;
        }
        enter(Group.of(settings.members()));
        LOG.info(
                "Raft member {} created a new Raft group with the members {}",
                self,
                CommaList.of(settings.members()));
        return true;
    }

    private static boolean hasLog(GroupInfoReply info) {
        return info.getLogInfoProto().getLastEntry().getIndex() > 0
                || info.getLogInfoProto().getCommitted().getIndex() > 0
                || info.getLogInfoProto().getLastSnapshot().getIndex() > 0;
    }

    private boolean join(Heard heard) throws IOException {
        RaftConfigurationProto configuration =
                heard.info()
                        .getConf()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                heard.from()
                                                        + " did not return the list of Raft"
                                                        + " members"));
        List<RaftPeer> members = configuration.getPeersList().stream().map(Joining::peer).toList();
        if (configuration.getOldPeersCount() > 0) {
            throw new IOException("another membership change is in progress");
        }
        List<RaftPeer> others = remaining(members);
        if (!inside && others.size() < members.size()) {
            warnOfOlderData(members);
            change(members, others);
            LOG.info(
                    "changed the Raft members from ({}) to ({}) so that this member can join",
                    addresses(members),
                    addresses(others));
            return false;
        }
        if (!inside) {
            // Who lags may tell of a time before this member; the leader says that it is not in.
            change(members, members);
            // Without a vote until the others add it; a crash before that must not leave one.
            Files.writeString(unfinished, "this member has not joined the Raft group yet");
            SnapshotFiles.force(unfinished.getParent());
            enter(RaftGroup.valueOf(Group.ID, members));
            inside = true;
        }
        // Also if it seems to be in already: the leader's word counts.
        change(members, withSelf(members));
        return isToldOfItsVote();
    }

    private List<RaftPeer> withSelf(List<RaftPeer> members) {
        List<RaftPeer> all = new ArrayList<>(members);
        if (members.stream().noneMatch(this::isSelf)) {
            all.add(Group.peer(self));
        }
        return all;
    }

    /**
     * The others may have agreed on the change without this member. Until it knows of it, it does
     * not vote, and none of the others may be missing.
     */
    private boolean isToldOfItsVote() throws IOException {
        RaftServer.Division store = server.getDivision(Group.ID);
        boolean told =
                store.getRaftConf().getPeer(Group.id(self)) != null
                        && store.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
        if (told) {
            Files.delete(unfinished);
            SnapshotFiles.force(unfinished.getParent());
            LOG.info("Raft member {} has joined the Raft group", self);
        } else {
            tell("was accepted by the other members and is waiting for the new membership list");
        }
        return told;
    }

    /** Nobody can tell later that data is older than what this member has promised since. */
    private void warnOfOlderData(List<RaftPeer> members) {
        if (members.stream().anyMatch(this::isSelf)) {
            LOG.warn(
                    "Raft member {} is in the Raft group, but directory \"{}\" has no data, so it"
                            + " rejoins as a new member; if its old data still exists, for example on"
                            + " an unmounted disk, delete that data: it must never be used again",
                    self,
                    unfinished.getParent());
        }
    }

    private boolean isSelf(RaftPeer peer) {
        return peer.getId().equals(Group.id(self));
    }

    /**
     * Without this member; or without one that it replaces: unnamed, and dead. Never without two: a
     * majority of what is left must share a member with each majority of before.
     */
    private List<RaftPeer> remaining(List<RaftPeer> members) throws IOException {
        List<RaftPeer> unnamed =
                members.stream()
                        .filter(
                                peer ->
                                        settings.members().stream()
                                                .map(Group::id)
                                                .noneMatch(peer.getId()::equals))
                        .toList();
        for (RaftPeer peer : unnamed) {
            if (unnamed.size() > 1 || answers(peer)) {
                throw new IOException(
                        "raft.partner_addrs does not list every Raft member (missing: "
                                + addresses(unnamed)
                                + "); add the missing addresses, or, to replace one member, stop it"
                                + " and wait "
                                + GONE.toSeconds()
                                + " s");
            }
        }
        boolean known = members.stream().anyMatch(this::isSelf);
        return members.stream()
                .filter(peer -> known ? !isSelf(peer) : !unnamed.contains(peer))
                .toList();
    }

    /** Or has not been silent for long: one that is being started again is not gone. */
    private boolean answers(RaftPeer peer) {
        long askedAt = System.nanoTime();
        try {
            wire.info(Address.parse(peer.getAddress(), "the address of a Raft member"), QUESTION);
            silence.end();
            return true;
        } catch (IOException e) {
            LOG.debug("no response from {}", peer.getAddress(), e);
            return silence.goesOn(askedAt, System.nanoTime()).compareTo(GONE) < 0;
        }
    }

    /** How long a member has left questions without an answer. */
    static final class Silence {
        private OptionalLong since = OptionalLong.empty();

        void end() {
            since = OptionalLong.empty();
        }

        /** Counts from the first question: nobody is silent who was not asked. */
        Duration goesOn(long askedAt, long now) {
            since = OptionalLong.of(since.orElse(askedAt));
            return Duration.ofNanos(now - since.getAsLong());
        }
    }

    private static String addresses(List<RaftPeer> peers) {
        return CommaList.of(peers.stream().map(RaftPeer::getAddress).toList());
    }

    private static RaftPeer peer(RaftPeerProto proto) {
        return ProtoUtils.toRaftPeer(proto);
    }

    /**
     * Asks the leader, and nobody who may still believe to be it. A change that no majority
     * confirms stays in its leader's log. The library's next leader who finds it there goes on to
     * write to a member that was removed, and then cannot add it.
     */
    private void change(List<RaftPeer> from, List<RaftPeer> to) throws IOException {
        Address leader = leaderOfMajority();
        try {
            wire.change(leader, from, to, CHANGE);
            busySince = OptionalLong.empty();
        } catch (Wire.Stuck e) {
            endReign(leader);
            throw e;
        } catch (Wire.Busy e) {
            // One that began for a member which ended meanwhile is never over.
            long since = busySince.orElseGet(System::nanoTime);
            busySince = OptionalLong.of(since);
            if (System.nanoTime() - since > longestChange().toNanos()) {
                endReign(leader);
            }
            throw e;
        } catch (IOException e) {
            busySince = OptionalLong.empty();
            throw e;
        }
    }

    /** The library gives a change up whose new member is silent for up to three election times. */
    private Duration longestChange() {
        return CHANGE.plus(settings.electionMax().multipliedBy(3));
    }

    private void endReign(Address leader) throws IOException {
        LOG.warn(
                "Raft leader {} cannot complete a membership change; requesting a new Raft"
                        + " election",
                leader);
        busySince = OptionalLong.empty();
        wire.endReign(leader, QUESTION);
    }

    /** The member that has just had an entry confirmed by a majority. */
    private Address leaderOfMajority() throws IOException {
        Submission log = new Submission(wire, settings.partners(), Ticker.system());
        try {
            log.read(
                    new Command.CountSessions(),
                    "reach a majority of the Raft members",
                    Deadline.after(Ticker.system(), MAJORITY));
        } catch (DcsException e) {
            throw new IOException(e.getMessage(), e);
        }
        return log.leader();
    }

    private void enter(RaftGroup group) throws IOException {
        RaftClientReply reply =
                server.groupManagement(
                        GroupManagementRequest.newAdd(
                                ClientId.randomId(), server.getId(), 1, group));
        if (!reply.isSuccess()) {
            throw new IOException(
                    "could not initialize the Raft group: " + Wire.reason(reply.getException()));
        }
    }
}
