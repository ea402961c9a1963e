package io.matriarch.dcs.raft;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** Checks the two small files beside the Raft log. Neither has a checksum. */
final class MetadataCheck {
    private static final String VOTE = "raft-meta";
    private static final String VOTERS = "raft-meta.conf";

    private MetadataCheck() {}

    /** A member that has forgotten its vote could vote twice in one term. */
    static void checkVote(Path directory) throws IOException {
        Path file = directory.resolve(VOTE);
        if (Files.notExists(file)) {
            throw new DamagedFileException(file, "the file is missing");
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        String reason = "it does not contain the term and the vote";
        Properties values = new Properties();
        try {
            values.load(new StringReader(text));
            Long.parseLong(values.getProperty("term", ""));
        } catch (IllegalArgumentException e) {
            throw new DamagedFileException(file, reason, e);
        }
        // Without the line end, the last value may be cut short.
        if (!values.containsKey("votedFor") || !text.endsWith("\n")) {
            throw new DamagedFileException(file, reason);
        }
    }

    /**
     * Returns the index of the entry that last listed the voters, or -1 if none was committed yet.
     * Ratis ignores the file if it is damaged, and can then take the configured partners as voters.
     */
    static long votersIndex(Path directory, boolean hasSnapshot) throws IOException {
        Path file = directory.resolve(VOTERS);
        if (Files.notExists(file)) {
            if (hasSnapshot) {
                // The log may no longer have the entry.
                throw new DamagedFileException(file, "the file is missing");
            }
            return -1;
        }
        String reason = "it does not list the voters";
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            if (!entry.hasConfigurationEntry()) {
                throw new DamagedFileException(file, reason);
            }
            return entry.getIndex();
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedFileException(file, reason, e);
        }
    }
}
