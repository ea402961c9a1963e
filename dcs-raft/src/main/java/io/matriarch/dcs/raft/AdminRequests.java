package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.MemberSurvey.Response;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Translates between {@code matriarchctl raft} and {@link RaftAdmin}, in JDK types only.
 *
 * <p>The requests are {@code status}, {@code add ADDRESS}, {@code check-remove ADDRESS}, {@code
 * remove ADDRESS}, {@code check-recover} and {@code recover ADDRESS TIME}. The response to a
 * refused request has the key {@code refused}. If the result is unknown, it has the key {@code
 * unknown}.
 */
final class AdminRequests {
    private AdminRequests() {}

    static Map<String, Object> run(Section section, List<String> request) {
        try (RaftAdmin admin = new RaftAdmin(RaftSettings.of(section))) {
            switch (request.get(0)) {
                case "status" -> {
                    return status(admin.survey(), admin.group());
                }
                case "check-recover" -> {
                    return Map.of(
                            "members", admin.survivors().stream().map(Address::toString).toList());
                }
                case "add" -> admin.add(address(request));
                case "check-remove" -> admin.checkRemoval(address(request));
                case "remove" -> admin.remove(address(request));
                case "recover" -> admin.recover(address(request), Instant.parse(request.get(2)));
                default -> throw new IllegalArgumentException("unknown request " + request.get(0));
            }
            return Map.of();
        } catch (RaftAdmin.Refusal e) {
            return Map.of("refused", e.getMessage());
        } catch (IOException e) {
            return Map.of("unknown", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DcsException.OutcomeUnknown("interrupted", e);
        }
    }

    private static Address address(List<String> request) {
        return Group.address(request.get(1));
    }

    private static Map<String, Object> status(MemberSurvey survey, GroupIdentity group) {
        List<Map<String, Object>> members = new ArrayList<>();
        survey.voters().forEach(voter -> members.add(member(voter, true)));
        survey.nonVoters().forEach(other -> members.add(member(other, false)));
        return Map.of(
                "group", group.toString(),
                "recovered_at", group.recoveredAt().map(Object::toString).orElse(""),
                "voters_known", survey.knowsVoters(),
                "quorum", survey.hasQuorum(),
                "members", members);
    }

    private static Map<String, Object> member(Response member, boolean voter) {
        String state;
        if (!member.isRunning()) {
            state = "unreachable";
        } else if (member.info().isEmpty() || !voter) {
            state = "not joined";
        } else if (member.isLeader()) {
            state = "leader";
        } else {
            state = member.knowsLeader() ? "follower" : "no leader";
        }
        return Map.of(
                "address",
                member.address().toString(),
                "voter",
                voter,
                "healthy",
                voter && member.isHealthy(),
                "state",
                state,
                "commit_index",
                member.commitIndex(),
                "flush_ms",
                member.flushTime().map(Duration::toMillis).orElse(-1L),
                "error",
                member.isRunning() && member.info().isEmpty() ? "" : member.error());
    }
}
