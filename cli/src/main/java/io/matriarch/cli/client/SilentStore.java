package io.matriarch.cli.client;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster while its store is silent: what was last read from it, with each member's record
 * brought up to date by the member itself.
 */
final class SilentStore {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** A primary may have stopped since, because its lease could not be renewed. */
    private static final List<String> LEADING = List.of("primary", "master", "standby_leader");

    /** In a member's record, what it says of failsafe mode. */
    static final String FAILSAFE = "matriarch_failsafe";

    private final Snapshot known;
    private final Map<String, Object> texts = new LinkedHashMap<>();

    private SilentStore(Snapshot known) {
        this.known = known;
    }

    static ClusterView view(Snapshot known, MemberApi api) {
        return new SilentStore(known).updated(api);
    }

    private ClusterView updated(MemberApi api) {
        known.entries().forEach((kind, entry) -> texts.put(kind.key(), entry.text()));
        List<Member> members = List.copyOf(ClusterCodec.view(known).members().values());
        List<Optional<StatusDocument>> answers = AtOnce.ask(members, member -> status(member, api));
        for (int i = 0; i < members.size(); i++) {
            update(members.get(i).name(), answers.get(i));
        }
        return ClusterCodec.view(SnapshotDocument.snapshot(texts));
    }

    private static Optional<StatusDocument> status(Member member, MemberApi api) {
        try {
            return api.get(member, "/patroni", PATIENCE).as(StatusDocument.class);
        } catch (NoResponseException | CtlError e) {
            // Shown as a member that gives no answer.
            return Optional.empty();
        }
    }

    private void update(String name, Optional<StatusDocument> status) {
        Map<String, Object> fields = record(name);
        List.of("replication_state", "xlog_location", "receive_lsn", "replay_lsn")
                .forEach(fields::remove);
        if (status.isEmpty()) {
            fields.put("state", "no answer");
        } else {
            putStatus(fields, status.get());
            if (known.leader().filter(name::equals).isPresent()) {
                updateLeader(fields);
            }
        }
        texts.put(EntryKind.MEMBER.key() + name, Json.compact(fields));
    }

    private Map<String, Object> record(String name) {
        try {
            return Json.object(Optional.ofNullable(known.members().get(name)).orElseThrow().text());
        } catch (IllegalArgumentException | java.util.NoSuchElementException e) {
            // It published nothing usable; what it says now is all there is.
            return new LinkedHashMap<>();
        }
    }

    private static void putStatus(Map<String, Object> fields, StatusDocument status) {
        status.state().ifPresent(state -> fields.put("state", state));
        status.role().ifPresent(role -> fields.put("role", role));
        status.timeline().ifPresent(timeline -> fields.put("timeline", timeline));
        status.replicationState().ifPresent(state -> fields.put("replication_state", state));
        status.xlog().ifPresent(wal -> putPositions(fields, wal));
        status.matriarch()
                .flatMap(StatusDocument.Extension::failsafe)
                .ifPresent(sentence -> fields.put(FAILSAFE, sentence));
    }

    private static void putPositions(Map<String, Object> fields, StatusDocument.Wal wal) {
        wal.received().or(wal::written).ifPresent(lsn -> fields.put("xlog_location", lsn.bytes()));
        wal.receivedLocation().ifPresent(bytes -> fields.put("receive_lsn", bytes));
        wal.replayedLocation().ifPresent(bytes -> fields.put("replay_lsn", bytes));
    }

    /** The others' lag counts from what the leader has now. */
    private void updateLeader(Map<String, Object> fields) {
        if (!LEADING.contains(String.valueOf(fields.get("role")))) {
            texts.remove(EntryKind.LEADER.key());
        } else if (fields.get("xlog_location") instanceof Number position) {
            texts.put(EntryKind.STATUS.key(), Json.compact(Map.of("optime", position)));
        }
    }
}
