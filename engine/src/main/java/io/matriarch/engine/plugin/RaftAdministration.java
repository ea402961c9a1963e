package io.matriarch.engine.plugin;

import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Shows and changes the voters of embedded Raft. The backend has its own class loader, so requests
 * and responses consist of JDK types; its class {@code AdminRequests} defines them.
 *
 * <p>All methods block, a change for up to about a minute. All but {@link #status} can throw {@link
 * NotDone}.
 */
public final class RaftAdministration {
    /**
     * The Raft group.
     *
     * @param recoveredAt in ISO 8601; empty text if the group was never recovered
     * @param votersKnown false if no member of the group responds
     */
    public record Status(
            String group,
            String recoveredAt,
            boolean votersKnown,
            boolean quorum,
            List<Member> members) {}

    /**
     * A voter, or a configured address that is no voter.
     *
     * @param healthy it votes, responds and has a leader
     * @param commitIndex negative if unknown
     * @param flushMillis how long a flush of its Raft log usually takes; negative if unknown
     * @param error why it does not respond directly; else empty text
     */
    public record Member(
            String address,
            boolean voter,
            boolean healthy,
            String state,
            long commitIndex,
            long flushMillis,
            String error) {
        /** Whether the member may be running although it has not responded. */
        public boolean timedOut() {
            return error.contains("timed out");
        }
    }

    /** A change was refused, or was not seen to complete. */
    public static final class NotDone extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean refused;

        private NotDone(String message, boolean refused) {
            super(message);
            this.refused = refused;
        }

        /** False if the change may still take effect. */
        public boolean isRefused() {
            return refused;
        }
    }

    private final Function<List<String>, Map<String, Object>> backend;

    public RaftAdministration(Function<List<String>, Map<String, Object>> backend) {
        this.backend = backend;
    }

    @SuppressWarnings("unchecked") // The backend is part of the same distribution.
    static RaftAdministration of(DcsProvider provider, ContextLoader context, Section section) {
        if (!section.name().equals("raft") || !(provider instanceof BiFunction<?, ?, ?>)) {
            throw new ConfigException(
                    "this command requires embedded Raft, but the configured DCS is "
                            + section.name());
        }
        var backend = (BiFunction<Section, List<String>, Map<String, Object>>) provider;
        return new RaftAdministration(
                request -> context.call(() -> backend.apply(section, request)));
    }

    /** Needs no quorum. */
    public Status status() {
        Map<String, Object> response = call("status");
        return new Status(
                (String) response.get("group"),
                (String) response.get("recovered_at"),
                (Boolean) response.get("voters_known"),
                (Boolean) response.get("quorum"),
                members(response).stream().map(each -> member((Map<?, ?>) each)).toList());
    }

    private static Member member(Map<?, ?> fields) {
        return new Member(
                (String) fields.get("address"),
                (Boolean) fields.get("voter"),
                (Boolean) fields.get("healthy"),
                (String) fields.get("state"),
                (Long) fields.get("commit_index"),
                (Long) fields.get("flush_ms"),
                (String) fields.get("error"));
    }

    /** Makes a running member a voter, unless it is one. */
    public void add(String address) {
        call("add", address);
    }

    /** Throws if {@link #remove} would be refused. Changes nothing. */
    public void checkRemoval(String address) {
        call("check-remove", address);
    }

    public void remove(String address) {
        call("remove", address);
    }

    /** The running voters, the one with the newest data first. Throws if they are a majority. */
    public List<String> survivors() {
        return members(call("check-recover")).stream().map(String.class::cast).toList();
    }

    /** Replaces the group with a new one, whose only voter is this survivor. */
    public void recover(String survivor, Instant now) {
        call("recover", survivor, now.toString());
    }

    private static List<?> members(Map<String, Object> response) {
        return (List<?>) response.get("members");
    }

    private Map<String, Object> call(String... request) {
        Map<String, Object> response = backend.apply(List.of(request));
        if (response.get("refused") instanceof String reason) {
            throw new NotDone(reason, true);
        }
        if (response.get("unknown") instanceof String reason) {
            throw new NotDone(reason, false);
        }
        return response;
    }
}
