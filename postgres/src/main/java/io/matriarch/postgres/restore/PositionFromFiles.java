package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.CommitScanner;
import io.matriarch.postgres.wal.CommitSummary;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.postgres.wal.WalReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the replay position of a restored server that accepts no connections. */
record PositionFromFiles(SideServer server, int timeline) {
    private static final Pattern LAST_RECORD = Pattern.compile("redo done at (\\S+)");
    private static final Pattern LAST_COMMIT =
            Pattern.compile("last completed transaction was at log time (.+)");
    private static final String CHECKPOINT = "Latest checkpoint location";
    private static final Duration SCAN_LIMIT = Duration.ofMinutes(1);

    /** For a server whose promotion is held by the {@link RecoveryGate}. */
    ReplayPosition atTarget() throws IOException {
        String log = server.logTail();
        Optional<Lsn> record = find(LAST_RECORD, log).map(Lsn::parse);
        if (record.isEmpty() || !log.contains("recovery stopping")) {
            throw new IOException("the restored server was promoted; give the target again");
        }
        return new ReplayPosition(
                log.contains("recovery stopping before") ? record.get() : endOf(record.get()),
                find(LAST_COMMIT, log).flatMap(IsoTime::parse).map(OffsetDateTime::toInstant));
    }

    private static Optional<String> find(Pattern pattern, String log) {
        return pattern.matcher(log).results().map(match -> match.group(1)).findFirst();
    }

    private WalReader reader() throws IOException {
        return WalDirectory.read(server.data())
                .reader(WalDirectory.timeline(server.data(), timeline));
    }

    private Lsn endOf(Lsn record) throws IOException {
        try (WalReader reader = reader()) {
            if (reader.visit(record, ByteBuffer.allocate(0), first -> false).isPresent()) {
                throw new IOException("could not read the restored WAL at " + record);
            }
            return reader.position();
        }
    }

    /** For a server that has replayed all of pg_wal. Empty if the backup is not consistent yet. */
    Optional<ReplayPosition> atEndOfWal() throws IOException {
        Map<String, String> control = server.control();
        if (Files.exists(server.data().resolve("backup_label"))
                || !Lsn.parse(control.get("Backup start location")).isZero()) {
            return Optional.empty();
        }
        Lsn checkpoint = Lsn.parse(control.get(CHECKPOINT));
        Lsn end;
        try (WalReader reader = reader()) {
            end = reader.scan(checkpoint, Long.MAX_VALUE).orElseThrow().valid();
        }
        CommitSummary commits =
                CommitScanner.scan(
                        server.data(),
                        timeline,
                        checkpoint,
                        SCAN_LIMIT,
                        server.programs().cancellation());
        if (!server.control().get(CHECKPOINT).equals(control.get(CHECKPOINT))) {
            return atEndOfWal(); // A restartpoint may have removed segments during the scan.
        }
        if (Lsn.parse(control.get("Minimum recovery ending location")).after(end)) {
            return Optional.empty();
        }
        return Optional.of(
                new ReplayPosition(
                        end, commits.last().filter(any -> commits.incomplete().isEmpty())));
    }
}
