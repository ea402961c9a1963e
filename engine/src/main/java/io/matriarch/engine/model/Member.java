package io.matriarch.engine.model;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What a member published about itself. A member that a key names but that published nothing usable
 * has every field empty.
 *
 * @param name unique in the cluster
 * @param connUrl {@code postgres://host:port/database}
 * @param apiUrl {@code http://host:port/patroni}
 * @param state text of {@link MemberState}, or {@code unknown}
 * @param role the role, if it is a known word
 * @param version the compatibility version
 * @param tags published tags
 * @param position {@code xlog_location}: flush position of a primary, the larger of received and
 *     replayed on a standby
 * @param received standby only
 * @param replayed standby only
 * @param replicationState {@code streaming} or {@code in archive recovery}
 * @param timeline 0 when unknown
 * @param checkpointAfterPromote false only while a promoted leader has not checkpointed yet: then
 *     it is no source for a rewind
 * @param pendingRestart parameter to its change; empty when none
 * @param scheduledRestart if one waits
 * @param pause whether the member has seen maintenance mode
 * @param copy how far the copy is that fills its data directory
 * @param id identifies its data directory; empty for Patroni and for older releases
 * @param term the newest term that it knows, unless the leader's key has that term
 * @param defects what its host lacks; empty for Patroni and for older releases, which do not check
 */
public record Member(
        String name,
        Optional<String> connUrl,
        Optional<String> apiUrl,
        String state,
        Optional<Role> role,
        Optional<String> version,
        Tags tags,
        Optional<Lsn> position,
        Optional<Lsn> received,
        Optional<Lsn> replayed,
        Optional<String> replicationState,
        int timeline,
        boolean checkpointAfterPromote,
        Map<String, PendingChange> pendingRestart,
        Optional<ScheduledRestart> scheduledRestart,
        boolean pause,
        Optional<CopyProgress> copy,
        Optional<String> id,
        Optional<Term> term,
        Placement placement,
        Optional<List<HostDefect>> defects) {
    public Member {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(tags, "tags");
        pendingRestart =
                java.util.Collections.unmodifiableMap(
                        new java.util.LinkedHashMap<>(pendingRestart));
    }

    /** A member of which nothing but the name is known. */
    public static Member named(String name) {
        return answeringAt(name, Optional.empty());
    }

    /** The same, but for where it may be asked. */
    public static Member answeringAt(String name, Optional<String> apiUrl) {
        return at(name, Optional.empty(), apiUrl);
    }

    /** A member of which only the addresses are known. */
    public static Member at(String name, Optional<String> connUrl, Optional<String> apiUrl) {
        return new Member(
                name,
                connUrl,
                apiUrl,
                "unknown",
                Optional.empty(),
                Optional.empty(),
                Tags.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                true,
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Placement.NONE,
                Optional.empty());
    }

    /**
     * One of another cluster, of which only its address is known.
     *
     * @param connUrl empty text = none
     */
    public static Member primary(String name, String connUrl) {
        return new Member(
                name,
                Optional.of(connUrl).filter(url -> !url.isEmpty()),
                Optional.empty(),
                MemberState.RUNNING.text(),
                Optional.of(Role.PRIMARY),
                Optional.empty(),
                Tags.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                true,
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Placement.NONE,
                Optional.empty());
    }

    /** Whether nothing usable was published: a lease without a record. */
    public boolean isBlank() {
        return connUrl.isEmpty()
                && apiUrl.isEmpty()
                && role.isEmpty()
                && position.isEmpty()
                && state.equals("unknown");
    }

    public Optional<String> site() {
        return placement.site();
    }

    public boolean isRunning() {
        return state.equals(MemberState.RUNNING.text());
    }

    /** Its address is {@code tcp://host:port}: a port that can be probed, but no REST API. */
    public boolean hasOnlyPort() {
        return apiUrl.filter(url -> url.startsWith("tcp://")).isPresent();
    }

    /** Whether the member key has the role of a primary. */
    public boolean isPrimary() {
        return role.equals(Optional.of(Role.PRIMARY));
    }

    /** Matriarch publishes its ID or the defects of its host, and Patroni publishes neither. */
    public boolean runsPatroni() {
        return id.isEmpty() && defects.isEmpty() && !isBlank();
    }
}
