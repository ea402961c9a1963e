package io.matriarch.cli.maintenance;

import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * A member's response to {@code GET /patroni}, which is more recent than its key in the DCS.
 *
 * @param failure why there is no response; the fields are then empty
 */
record MemberStatus(Map<String, Object> fields, Optional<String> failure) {
    /** A standby cannot replay WAL with a lower value than the primary has. */
    private static final List<String> LIMITS =
            List.of(
                    "max_connections",
                    "max_locks_per_transaction",
                    "max_prepared_transactions",
                    "max_wal_senders",
                    "max_worker_processes");

    static MemberStatus of(MemberApi api, Member member) {
        try {
            RestResponse answer = api.get(member, "/patroni", MemberApi.SHORT);
            return answer.body().startsWith("{")
                    ? new MemberStatus(Json.object(answer.body()), Optional.empty())
                    : failed("HTTP status " + answer.status());
        } catch (NoResponseException | IllegalArgumentException e) {
            return failed(e.getMessage());
        }
    }

    private static MemberStatus failed(String reason) {
        return new MemberStatus(Map.of(), Optional.of(reason));
    }

    String state() {
        return String.valueOf(fields.getOrDefault("state", "unknown"));
    }

    boolean isPatroni() {
        return !fields.containsKey("matriarch");
    }

    boolean isPrimary() {
        return section("xlog").containsKey("location");
    }

    boolean isStreaming() {
        return "streaming".equals(fields.get("replication_state"));
    }

    /** What keeps the member from leading, as the election reads it from this response. */
    Optional<PeerStatus.Impediment> impediment() {
        return asPeer().flatMap(PeerStatus::impediment);
    }

    /** The leader's logical slots of which the member has no usable copy. */
    List<String> missingSlots(LogicalSlots slots) {
        return asPeer().map(slots::missingOn).orElse(List.of());
    }

    private Optional<PeerStatus> asPeer() {
        return ClusterCodec.peerStatus(Json.compact(fields));
    }

    /** Changes with every start of PostgreSQL. */
    String startTime() {
        return String.valueOf(fields.get("postmaster_start_time"));
    }

    /** When the member last read the DCS, in seconds on its own clock. */
    long dcsLastSeen() {
        return number(fields.get("dcs_last_seen"));
    }

    /** The WAL position of a primary, or the replay position of a standby. */
    long position() {
        return number(section("xlog").get(isPrimary() ? "location" : "replayed_location"));
    }

    /** Such as {@code 15.18}. */
    String version() {
        long number = number(fields.get("server_version"));
        return number / 10000 + "." + number % 10000;
    }

    boolean isRestartPending() {
        return Boolean.TRUE.equals(fields.get("pending_restart"));
    }

    Set<String> pendingParameters() {
        return new TreeSet<>(section("pending_restart_reason").keySet());
    }

    /** Such as {@code max_connections: 100 -> 200}. */
    String pendingChanges() {
        return pendingParameters().stream()
                .map(name -> name + ": " + value(name, "old") + " -> " + value(name, "new"))
                .collect(Collectors.joining(", "));
    }

    /** The pending changes that must reach the primary before the standbys. */
    List<String> loweredLimits() {
        return limits((running, configured) -> configured < running);
    }

    /** The pending changes that must reach the standbys before the primary. */
    List<String> raisedLimits() {
        return limits((running, configured) -> configured > running);
    }

    private List<String> limits(BiPredicate<Long, Long> change) {
        return LIMITS.stream()
                .filter(
                        name -> {
                            Optional<Long> running = GucNumber.integer(value(name, "old"), "");
                            Optional<Long> configured = GucNumber.integer(value(name, "new"), "");
                            return running.isPresent()
                                    && configured.isPresent()
                                    && change.test(running.get(), configured.get());
                        })
                .toList();
    }

    private String value(String parameter, String age) {
        return section("pending_restart_reason").get(parameter) instanceof Map<?, ?> change
                ? String.valueOf(change.get(age + "_value"))
                : "";
    }

    private Map<String, Object> section(String key) {
        return fields.get(key) instanceof Map<?, ?> map ? Json.keyed(map) : Map.of();
    }

    private static long number(Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }
}
