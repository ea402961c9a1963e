package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.StandbyReachability;
import io.matriarch.engine.model.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the address of a host, such as a cloned VM, that uses the name of a member. */
final class DuplicateChecks {
    private static final String DISABLE = "run \"systemctl disable --now matriarch\"";

    private DuplicateChecks() {}

    /** The other host has asked this daemon whether the name is taken. */
    static Finding refusedDaemon(String name) {
        return Finding.of(
                        ProblemCode.DUPLICATE_MEMBER,
                        "another host, such as a cloned VM, tries to join the cluster as " + name)
                .withRemedy(
                        "%s on the host with that address; it is refused now, but takes the place of %s as soon as that member is down"
                                .formatted(DISABLE, name));
    }

    /** The members that do not stream, although this primary has a standby of their name. */
    static List<Finding> check(Situation s) {
        return s.peers().keySet().stream()
                .filter(
                        name ->
                                Problems.response(s, name)
                                        .filter(it -> StandbyReachability.deniesStreaming(name, it))
                                        .isPresent())
                .flatMap(name -> address(s, name).map(from -> streamingCopy(name, from)).stream())
                .toList();
    }

    private static Finding streamingCopy(String name, String from) {
        return Finding.of(
                        ProblemCode.DUPLICATE_MEMBER,
                        "another host, such as a cloned VM, may be streaming as " + name)
                .about(name)
                .withEvidence(name + " reports that it is not streaming; " + evidence(name, from))
                .withRemedy(
                        remedy(name, from, "wait until wal_sender_timeout ends that connection"));
    }

    /** Adds to the finding about a daemon that does not respond. */
    static Finding withStreamingAddress(Situation s, Finding unreachable) {
        String name = unreachable.member().orElseThrow();
        return address(s, name)
                .map(
                        from ->
                                unreachable
                                        .withEvidence(
                                                unreachable.evidence()
                                                        + "; "
                                                        + evidence(name, from))
                                        .withRemedy(remedy(name, from, unreachable.remedy())))
                .orElse(unreachable);
    }

    private static String evidence(String name, String from) {
        return "the replication connection named %s comes from %s".formatted(name, from);
    }

    private static String remedy(String name, String from, String otherwise) {
        return "if %s is a copy of %s, %s there, and stop its PostgreSQL; otherwise %s"
                .formatted(from, name, DISABLE, otherwise);
    }

    /** From {@code pg_stat_replication}. A connection through a Unix socket has none. */
    private static Optional<String> address(Situation s, String name) {
        return s.local().status().stream()
                .flatMap(status -> status.senders().stream())
                .filter(row -> isNamed(row, name))
                .flatMap(row -> Stream.ofNullable(row.get("client_addr")))
                .map(String::valueOf)
                .distinct()
                .reduce((one, other) -> one + " or " + other);
    }

    private static boolean isNamed(Map<String, Object> row, String name) {
        return row.get("application_name") instanceof String text && text.equalsIgnoreCase(name);
    }
}
