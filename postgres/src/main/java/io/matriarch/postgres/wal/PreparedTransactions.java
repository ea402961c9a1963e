package io.matriarch.postgres.wal;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PostgresFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the open prepared transactions of a standby, whose pg_prepared_xacts is empty. */
public final class PreparedTransactions {

    /** The offset in xl_xact_prepare, which also begins each file in pg_twophase. */
    private static final int XID = 8;

    /** A commit record names its transaction after the subtransactions and the invalidations. */
    private static final int RECORD_BYTES = 4 << 20;

    private final Map<Integer, String> open = new HashMap<>();
    private final int nameOffset;

    private PreparedTransactions(int major) {
        nameOffset = PostgresFeature.PREPARE_HAS_STATISTICS.isIn(major) ? 72 : 64;
    }

    /**
     * Their names, in order.
     *
     * @param redo of the last restartpoint, which has written all earlier ones to pg_twophase
     * @param replayed empty if the standby replays all of pg_wal
     */
    public static List<String> of(
            int major, Path data, int timeline, Lsn redo, Optional<Lsn> replayed)
            throws IOException {
        PreparedTransactions found = new PreparedTransactions(major);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(data.resolve("pg_twophase"))) {
            for (Path file : files) {
                found.prepare(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        try (WalReader reader =
                WalDirectory.read(data).reader(WalDirectory.timeline(data, timeline))) {
            reader.visit(
                    redo,
                    ByteBuffer.allocate(RECORD_BYTES),
                    record -> {
                        boolean applied = replayed.filter(reader.position()::after).isEmpty();
                        if (applied) {
                            found.add(record);
                        }
                        return applied;
                    });
        }
        return found.open.values().stream().sorted().toList();
    }

    private void add(WalRecord record) {
        switch (RecordType.of(record)) {
            case PREPARE -> prepare(RecordLayout.mainData(record).slice());
            case COMMIT_PREPARED, ABORT_PREPARED ->
                    TransactionEnd.read(record).xids().forEach(open::remove);
            default -> {}
        }
    }

    private void prepare(ByteBuffer state) {
        int end = nameOffset;
        while (end < state.limit() && state.get(end) != 0) {
            end++;
        }
        // A file can be incomplete while a restartpoint writes it. The WAL then still has its
        // record.
        if (end < state.limit()) {
            open.put(
                    state.order(ByteOrder.nativeOrder()).getInt(XID),
                    StandardCharsets.UTF_8
                            .decode(state.slice(nameOffset, end - nameOffset))
                            .toString());
        }
    }
}
