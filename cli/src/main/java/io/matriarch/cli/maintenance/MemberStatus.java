package io.matriarch.cli.maintenance;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.PendingChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * A member's response to {@code GET /patroni}, which is more recent than its key in the DCS.
 *
 * @param failure why there is no response; the document is then empty
 */
record MemberStatus(StatusDocument document, Optional<String> failure) {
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
            RestResponse response = api.get(member, "/patroni", MemberApi.SHORT);
            return response.as(StatusDocument.class)
                    .map(document -> new MemberStatus(document, Optional.empty()))
                    .orElseGet(
                            () ->
                                    failed(
                                            response.isSuccess()
                                                    ? "the response is not a JSON object"
                                                    : "HTTP status " + response.status()));
        } catch (NoResponseException e) {
            return failed(e.getMessage());
        }
    }

    /** A member key has the same fields for a pending restart. */
    static MemberStatus ofKey(Map<String, Object> key) {
        return new MemberStatus(
                DocumentCodec.read(StatusDocument.class, key).orElseThrow(), Optional.empty());
    }

    private static MemberStatus failed(String reason) {
        return new MemberStatus(ofKey(Map.of()).document(), Optional.of(reason));
    }

    String state() {
        return document.state().orElse("unknown");
    }

    /** What keeps the member from leading, as the election reads it from this response. */
    Optional<PeerStatus.Impediment> impediment() {
        return document.peerStatus().flatMap(PeerStatus::impediment);
    }

    /** The leader's logical slots of which the member has no usable copy. */
    List<String> missingSlots(LogicalSlots slots) {
        return document.peerStatus().map(slots::missingOn).orElse(List.of());
    }

    /** Changes with every start of PostgreSQL. Stored runs have "null" for a stopped server. */
    String startTime() {
        return document.postmasterStartTime().orElse("null");
    }

    /** The WAL position of a primary, or the replay position of a standby. */
    long position() {
        return document.xlog()
                .flatMap(wal -> wal.written().or(wal::replayed))
                .orElse(Lsn.ZERO)
                .bytes();
    }

    /** Such as {@code 15.18}. */
    String version() {
        return document.postgresVersion().orElse("unknown");
    }

    boolean isRestartPending() {
        return document.pendingRestart();
    }

    Set<String> pendingParameters() {
        return new TreeSet<>(document.pendingRestartReason().keySet());
    }

    /** Such as {@code max_connections: 100 -> 200}. */
    String pendingChanges() {
        StringJoiner text = new StringJoiner(", ");
        new TreeMap<>(document.pendingRestartReason())
                .forEach(
                        (name, it) ->
                                text.add(name + ": " + it.oldValue() + " -> " + it.newValue()));
        return text.toString();
    }

    /** The pending changes that must reach the primary before the standbys. */
    List<String> loweredLimits() {
        return limits((running, configured) -> configured < running);
    }

    /** The pending changes that must reach the standbys before the primary. */
    List<String> raisedLimits() {
        return limits((running, configured) -> configured > running);
    }

    private List<String> limits(BiPredicate<Long, Long> direction) {
        Map<String, PendingChange> pending = document.pendingRestartReason();
        return LIMITS.stream()
                .filter(name -> pending.containsKey(name) && goes(direction, pending.get(name)))
                .toList();
    }

    private static boolean goes(BiPredicate<Long, Long> direction, PendingChange change) {
        Optional<Long> from = GucNumber.integer(change.oldValue(), "");
        Optional<Long> to = GucNumber.integer(change.newValue(), "");
        return from.isPresent() && to.isPresent() && direction.test(from.get(), to.get());
    }
}
