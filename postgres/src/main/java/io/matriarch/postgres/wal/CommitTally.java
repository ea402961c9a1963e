package io.matriarch.postgres.wal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts commits record by record. It leaves out only the daemon's own probes. Even a transaction
 * that shows nothing but an ANALYZE may have loaded rows before the range.
 */
final class CommitTally {
    /** Bounds the memory. Beyond it, commits are still counted but relations may be missing. */
    private static final int MAX_ENTRIES = 10_000;

    private static final int MESSAGE_HEADER = 24;
    private static final ByteBuffer OWN_PREFIX = StandardCharsets.US_ASCII.encode("matriarch\0");

    /** The relations of each open transaction. An empty set means that it is a probe. */
    private final Map<Integer, Set<RelationFile>> open = new HashMap<>();

    private final Map<RelationFile, Long> commitsByRelation = new LinkedHashMap<>();
    private final Set<RelationFile> created = new HashSet<>();
    private long count;
    private Instant first = Instant.MAX;
    private Instant last = Instant.MIN;

    void add(WalRecord record) {
        switch (RecordType.of(record)) {
            case COMMIT, COMMIT_PREPARED -> commit(TransactionEnd.read(record));
            case ABORT, ABORT_PREPARED -> TransactionEnd.read(record).xids().forEach(open::remove);
            case ROW_CHANGE -> relationsOf(record).add(RecordLayout.relation(record));
            case CREATE_FILE -> create(record);
            case LOGICAL_MESSAGE -> message(record);
            default -> {}
        }
    }

    private Set<RelationFile> relationsOf(WalRecord record) {
        return open.size() < MAX_ENTRIES
                ? open.computeIfAbsent(record.xid(), xid -> new HashSet<>())
                : open.getOrDefault(record.xid(), new HashSet<>());
    }

    private void create(WalRecord record) {
        if (created.size() < MAX_ENTRIES) {
            created.add(RelationFile.read(RecordLayout.mainData(record)));
        }
    }

    private void message(WalRecord record) {
        ByteBuffer data = RecordLayout.mainData(record);
        RecordLayout.skip(data, MESSAGE_HEADER);
        int length = Math.min(data.remaining(), OWN_PREFIX.remaining());
        if (data.slice(data.position(), length).equals(OWN_PREFIX)) {
            relationsOf(record);
        }
    }

    private void commit(TransactionEnd end) {
        Set<RelationFile> relations = new HashSet<>(end.dropped());
        // A transaction without records may have made its changes before the range.
        boolean allSeen = true;
        for (int xid : end.xids()) {
            Set<RelationFile> changed = open.remove(xid);
            if (changed == null) {
                allSeen = false;
            } else {
                relations.addAll(changed);
            }
        }
        if (allSeen && relations.isEmpty()) {
            return;
        }
        count++;
        first = end.time().isBefore(first) ? end.time() : first;
        last = end.time().isAfter(last) ? end.time() : last;
        for (RelationFile file : relations) {
            if (commitsByRelation.size() < MAX_ENTRIES || commitsByRelation.containsKey(file)) {
                commitsByRelation.merge(file, 1L, Long::sum);
            }
        }
    }

    CommitSummary summary(Optional<String> incomplete) {
        return new CommitSummary(
                count,
                Optional.of(first).filter(time -> count > 0),
                Optional.of(last).filter(time -> count > 0),
                commitsByRelation.entrySet().stream()
                        .sorted(Map.Entry.<RelationFile, Long>comparingByValue().reversed())
                        .map(Map.Entry::getKey)
                        .toList(),
                Set.copyOf(created),
                incomplete);
    }
}
