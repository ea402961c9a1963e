package io.matriarch.dcs.raft;

import io.matriarch.backend.Daemons;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of all Raft members: the configured ones, and the voters that those name. Needs no
 * quorum.
 */
final class MemberSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSurvey.class);

    /** A takeover needs several commits in a row, and each can wait for such a flush. */
    private static final Duration SLOW_FLUSH = Duration.ofMillis(250);

    /** Longer than the lease of a generated cluster can wait. */
    private static final Duration HUNG_FLUSH = Duration.ofSeconds(10);

    /**
     * The response of one member.
     *
     * @param info empty if the member did not respond, or is in no Raft group
     * @param error why {@code info} is empty, or {@link #ONLY_FORWARDED}, or else empty text
     * @param report empty unless the member responded directly
     */
    record Response(
            Address address,
            Optional<GroupInfoReply> info,
            String error,
            Optional<VoterReport> report) {
        private static final String NOT_JOINED = "the member has not joined the Raft group";
        private static final String ONLY_FORWARDED = "responds only through another voter";

        /** The leader that this member follows. */
        Optional<Address> leader() {
            return info.map(reply -> reply.getRoleInfoProto().getFollowerInfo().getLeaderInfo())
                    .map(leader -> leader.getId().getAddress())
                    .filter(text -> !text.isEmpty())
                    .map(Group::address);
        }

        boolean isRunning() {
            return info.isPresent() || error.equals(NOT_JOINED);
        }

        static Response failed(Address address, String error) {
            return new Response(address, Optional.empty(), error, Optional.empty());
        }

        Optional<Duration> flushTime() {
            return report.flatMap(VoterReport::typicalFlush);
        }

        /** The voters that this member knows, including those that a change is removing. */
        List<Address> voters() {
            List<RaftPeerProto> peers = new ArrayList<>();
            info.flatMap(GroupInfoReply::getConf)
                    .ifPresent(
                            conf -> {
                                peers.addAll(conf.getOldPeersList());
                                peers.addAll(conf.getPeersList());
                            });
            return peers.stream().map(peer -> Group.address(peer.getAddress())).distinct().toList();
        }

        boolean isLeader() {
            return info.filter(reply -> reply.getRoleInfoProto().getRole() == RaftPeerRole.LEADER)
                    .isPresent();
        }

        boolean knowsLeader() {
            return info.filter(
                            reply ->
                                    hasLeader(
                                            reply.getRoleInfoProto(),
                                            ChronoUnit.FOREVER.getDuration()))
                    .isPresent();
        }

        /** Whether it could take the place of another voter in the quorum. */
        boolean isHealthy() {
            return knowsLeader()
                    && flushTime().filter(it -> it.compareTo(HUNG_FLUSH) >= 0).isEmpty();
        }

        long commitIndex() {
            return info.map(reply -> reply.getLogInfoProto().getCommitted().getIndex()).orElse(-1L);
        }

        /** Unlike the commit index, this survives a restart. The log is empty after a snapshot. */
        TermIndex lastEntry() {
            return info.map(GroupInfoReply::getLogInfoProto).stream()
                    .flatMap(log -> Stream.of(log.getLastEntry(), log.getLastSnapshot()))
                    .map(TermIndex::valueOf)
                    .max(Comparator.naturalOrder())
                    .orElse(TermIndex.INITIAL_VALUE);
        }
    }

    private final List<Address> configured;
    private final Set<Address> askedToForward = new HashSet<>();
    private final Map<Address, Response> responses = new LinkedHashMap<>();

    private MemberSurvey(List<Address> configured) {
        this.configured = configured;
    }

    /** Asks all members in parallel, so that a frozen member hides no other. */
    static MemberSurvey take(Wire wire, List<Address> configured, Deadline deadline) {
        MemberSurvey survey = new MemberSurvey(configured);
        BlockingQueue<Response> received = new LinkedBlockingQueue<>();
        int pending = survey.askNew(configured, wire, deadline, received);
        try {
            while (pending > 0 && !(deadline.passed() && received.isEmpty())) {
                Response response =
                        received.poll(
                                deadline.atMost(Submission.PROMPT).remainingNanos(),
                                TimeUnit.NANOSECONDS);
                if (response != null) {
                    survey.responses.merge(response.address(), response, MemberSurvey::better);
                    pending += survey.askNew(response.voters(), wire, deadline, received) - 1;
                }
                if (response == null || pending == 0) {
                    pending += survey.askLeaderThroughFollowers(wire, deadline, received);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // A fast member of a replaced group can respond before the newer group is known.
        survey.responses.replaceAll(
                (member, response) ->
                        response.info()
                                        .filter(
                                                info ->
                                                        !info.getRaftGroupId()
                                                                .equals(wire.group().id()))
                                        .isPresent()
                                ? Response.failed(member, Response.NOT_JOINED)
                                : response);
        return survey;
    }

    /**
     * Whether a member is the leader, or has had a message from one within this time. Ratis also
     * counts a pre-vote that the member granted as such a message.
     */
    static boolean hasLeader(RoleInfoProto role, Duration within) {
        ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
        return role.getRole() == RaftPeerRole.LEADER
                || !leader.getId().getId().isEmpty()
                        && Duration.ofMillis(leader.getLastRpcElapsedTimeMs()).compareTo(within)
                                < 0;
    }

    /** Returns how many members it has asked. */
    private int askNew(
            Collection<Address> members, Wire wire, Deadline deadline, BlockingQueue<Response> to) {
        int before = responses.size();
        for (Address member : members) {
            if (!responses.containsKey(member)) {
                responses.put(member, Response.failed(member, CallFailures.TIMED_OUT));
                Daemons.thread("raft-survey", () -> to.add(ask(wire, member, deadline))).start();
            }
        }
        return responses.size() - before;
    }

    /** Returns how many followers it has asked. */
    private int askLeaderThroughFollowers(
            Wire wire, Deadline deadline, BlockingQueue<Response> to) {
        int before = askedToForward.size();
        for (Response follower : responses.values()) {
            Optional<Response> leader =
                    follower.leader().map(responses::get).filter(known -> !known.isRunning());
            if (leader.isPresent() && askedToForward.add(follower.address())) {
                Route route = Route.through(follower.address());
                Daemons.thread(
                                "raft-survey",
                                () -> to.add(ask(wire, route, leader.get(), deadline)))
                        .start();
            }
        }
        return askedToForward.size() - before;
    }

    /** Returns the leader's direct result again if the follower cannot help. */
    private static Response ask(Wire wire, Route route, Response direct, Deadline deadline) {
        String leader = direct.address().toString();
        try {
            // A follower of an older release responds for itself.
            return wire.admin(route)
                    .info(route.member(), deadline.remaining())
                    .filter(info -> info.getRoleInfoProto().getSelf().getAddress().equals(leader))
                    .map(
                            info ->
                                    new Response(
                                            direct.address(),
                                            Optional.of(info),
                                            Response.ONLY_FORWARDED,
                                            Optional.empty()))
                    .orElse(direct);
        } catch (IOException e) {
            LOG.debug("could not ask Raft leader {} through {}", leader, route.member(), e);
            return direct;
        }
    }

    /** A direct response is better than a forwarded one, and any result better than a timeout. */
    private static Response better(Response earlier, Response later) {
        boolean replaces =
                later.error().isEmpty()
                        || !earlier.isRunning()
                                && (later.isRunning()
                                        || earlier.error().equals(CallFailures.TIMED_OUT));
        return replaces ? later : earlier;
    }

    private static Response ask(Wire wire, Address member, Deadline deadline) {
        try {
            Optional<VoterReport> report =
                    wire.admin().probe(member, true, deadline.remaining()).join().report();
            if (deadline.passed()) {
                // Another call could only open a connection, and fail.
                return Response.failed(member, CallFailures.TIMED_OUT);
            }
            Optional<GroupInfoReply> info = wire.admin().info(member, deadline.remaining());
            return new Response(member, info, info.isPresent() ? "" : Response.NOT_JOINED, report);
        } catch (IOException e) {
            String error = e.getMessage().replace(member + ": ", "");
            return Response.failed(
                    member, error.startsWith("Connection refused") ? "connection refused" : error);
        }
    }

    /** The voters according to the most advanced member; the configured ones if none responds. */
    List<Response> voters() {
        return responses.values().stream()
                .filter(response -> !response.voters().isEmpty())
                .max(Comparator.comparing(Response::lastEntry))
                .map(Response::voters)
                .orElse(configured)
                .stream()
                .sorted(Comparator.comparing(Address::toString))
                .map(responses::get)
                .toList();
    }

    /** False if {@link #voters} are only the configured addresses. */
    boolean knowsVoters() {
        return responses.values().stream().anyMatch(response -> !response.voters().isEmpty());
    }

    /** The configured members that have no vote. */
    List<Response> nonVoters() {
        List<Response> voters = voters();
        return configured.stream().map(responses::get).filter(r -> !voters.contains(r)).toList();
    }

    /** How many voters respond and have their Raft data. */
    long votersWithData() {
        return voters().stream().filter(voter -> voter.info().isPresent()).count();
    }

    /** Whether enough voters respond to elect a leader. */
    boolean majorityResponds() {
        return votersWithData() > voters().size() / 2;
    }

    /** Whether a majority of the voters responds and has a leader. */
    boolean hasQuorum() {
        List<Response> voters = voters();
        return voters.stream().filter(Response::knowsLeader).count() > voters.size() / 2;
    }

    StoreReport report() {
        boolean quorum = hasQuorum();
        Stream<String> blocked =
                voters().stream()
                        .filter(voter -> voter.error().equals(Response.ONLY_FORWARDED))
                        .map(
                                voter ->
                                        "Raft leader %s %s; check the firewall, the network and the load of its host"
                                                .formatted(voter.address(), voter.error()));
        Stream<String> withoutVote =
                nonVoters().stream()
                        .map(
                                member ->
                                        member.address()
                                                + " is listed in section raft, but is not a Raft"
                                                + " voter; add it with matriarchctl raft add, or"
                                                + " remove it from the section");
        return new StoreReport(
                voters().stream().map(voter -> server(voter, quorum)).toList(),
                Stream.of(
                                blocked,
                                withoutVote,
                                voters().stream().flatMap(MemberSurvey::diskProblems))
                        .flatMap(problems -> problems)
                        .toList());
    }

    /**
     * The daemon's {@code DcsServers} recognizes these by "slow disk" and "nearly full disk", and
     * takes the text before the semicolon as the evidence.
     */
    static Stream<String> diskProblems(Response voter) {
        Optional<String> slow =
                voter.flushTime()
                        .filter(time -> time.compareTo(SLOW_FLUSH) >= 0)
                        .map(
                                time ->
                                        "Raft voter %s has a slow disk: a flush of its log takes %d ms; move its raft.data_dir to a faster disk"
                                                .formatted(voter.address(), time.toMillis()));
        Optional<String> full =
                voter.report()
                        .flatMap(VoterReport::space)
                        .filter(VoterReport.Space::isNearlyFull)
                        .map(
                                space ->
                                        "witness %s has a nearly full disk: its raft.data_dir has %d MB of %d MB free; enlarge the file system or delete other files"
                                                .formatted(
                                                        voter.address(),
                                                        space.free() >> 20,
                                                        space.total() >> 20));
        return Stream.concat(slow.stream(), full.stream());
    }

    /** A member has the version of its daemon, so none is reported. */
    private static Server server(Response voter, boolean quorum) {
        String address = voter.address().toString();
        if (voter.info().isEmpty()) {
            return Server.silent(address, voter.error());
        }
        if (!quorum) {
            return Server.silent(address, "the Raft member has no quorum");
        }
        return voter.isHealthy()
                ? Server.answering(address, Optional.empty())
                : Server.silent(
                        address,
                        "the Raft member responds, but stores no entries (its disk may be full or hung)");
    }
}
