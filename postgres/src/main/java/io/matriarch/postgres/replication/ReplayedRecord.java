package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.ReplayConflict.Kind;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The WAL record that a standby is replaying, as far as it decides a recovery conflict. A value
 * that the record lacks, or that could not be read, is 0.
 *
 * @param database the OID; also 0 for a shared catalog
 * @param fileNumber of the relation, which is its OID until the relation is rewritten
 * @param horizon the record removes rows that a snapshot up to this transaction ID still needs
 * @param dropConflict for the removal of a database or tablespace, where no wait event may show it
 */
record ReplayedRecord(
        long tablespace, long database, long fileNumber, long horizon, Kind dropConflict) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayedRecord.class);
    private static final Pattern RELATION = Pattern.compile("rel:? (\\d+)/(\\d+)/(\\d+)");
    private static final Pattern DROP_DATABASE =
            Pattern.compile("rmgr: Database .* DROP dir \\d+/(\\d+)");
    private static final Pattern DROP_TABLESPACE =
            Pattern.compile("rmgr: Tablespace .* DROP (\\d+)");

    /** Its name depends on the version and on the kind of record. An epoch can precede it. */
    private static final Pattern HORIZON =
            Pattern.compile(
                    "(?i)(?:snapshotConflictHorizon|newestRedirectXid|newest xid|latestRemovedXid|remxid|cutoff xid|latest removed xid):? (?:\\d+:)?(\\d+)");

    /** Reads the first record from this position on. */
    static ReplayedRecord at(Installation installation, Lsn position) {
        try {
            Path data = installation.dataPath();
            long size = WalDirectory.read(data).segmentSize();
            List<String> names = WalDirectory.fileNames(data);
            int timeline =
                    Stream.concat(Stream.of(1), WalDirectory.timelines(names).stream())
                            .filter(
                                    it ->
                                            names.contains(
                                                    WalDirectory.segmentName(
                                                            it, position.bytes(), size)))
                            .reduce(1, Math::max);
            List<String> options =
                    new ArrayList<>(
                            List.of(
                                    "-p",
                                    WalDirectory.path(data).toString(),
                                    "-s",
                                    position.toString(),
                                    "-n",
                                    "1"));
            options.add(WalDirectory.segmentName(timeline, position.bytes(), size));
            // The record can continue there.
            Optional.of(WalDirectory.segmentName(timeline, position.bytes() + size, size))
                    .filter(names::contains)
                    .ifPresent(options::add);
            return parse(installation.runTool("pg_waldump", options).output());
        } catch (IOException e) {
            LOG.debug("could not read the WAL record at {}: {}", position, ErrorText.of(e));
            return parse("");
        }
    }

    static ReplayedRecord parse(String waldump) {
        long dropped = number(DROP_DATABASE, 1, waldump);
        if (dropped != 0) {
            return new ReplayedRecord(0, dropped, 0, 0, Kind.DATABASE);
        }
        return new ReplayedRecord(
                number(RELATION, 1, waldump),
                number(RELATION, 2, waldump),
                number(RELATION, 3, waldump),
                number(HORIZON, 1, waldump),
                DROP_TABLESPACE.matcher(waldump).find() ? Kind.TABLESPACE : Kind.UNKNOWN);
    }

    private static long number(Pattern pattern, int group, String text) {
        Matcher found = pattern.matcher(text);
        return found.find() ? Long.parseLong(found.group(group)) : 0;
    }
}
