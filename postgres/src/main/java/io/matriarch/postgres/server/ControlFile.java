package io.matriarch.postgres.server;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ControlData;
import io.matriarch.postgres.wal.StorageFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * pg_control, in two ways: its first fields straight from the file, which costs microseconds and is
 * what waits poll; and everything, with the checksum checked, from pg_controldata.
 *
 * <p>The first fields have the same layout in each {@link StorageFormat}: system identifier (8
 * bytes), format version (4), catalogue version (4), state (4), 4 bytes of padding, time (8),
 * checkpoint location (8), its redo location (8), its timeline (4). The server writes the file with
 * one write call.
 */
public final class ControlFile {
    /** PostgreSQL keeps the contents of the file within one sector. */
    static final int SECTOR = 512;

    private static final int HEAD = 52;

    private ControlFile() {}

    /** Cluster states in the order of their numbers in the file. */
    public enum State {
        STARTING_UP("starting up"),
        SHUT_DOWN("shut down"),
        SHUT_DOWN_IN_RECOVERY("shut down in recovery"),
        SHUTTING_DOWN("shutting down"),
        IN_CRASH_RECOVERY("in crash recovery"),
        IN_ARCHIVE_RECOVERY("in archive recovery"),
        IN_PRODUCTION("in production");

        private final String text;

        State(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        /** A shutdown in good order is under way, or was the last thing that happened. */
        public boolean isEnding() {
            return this == SHUTTING_DOWN || this == SHUT_DOWN || this == SHUT_DOWN_IN_RECOVERY;
        }
    }

    public record Head(String systemId, State state, Lsn checkpoint, int timeline) {}

    /**
     * Empty if there is no file, or if it cannot be read. An unknown format, of a newer version or
     * of a fork of PostgreSQL, is left to pg_controldata.
     */
    public static Optional<Head> head(Installation installation) {
        return firstBytes(installation.dataPath())
                .flatMap(bytes -> parse(bytes).or(() -> headOf(installation.control())));
    }

    public static boolean is(Installation installation, State state) {
        return head(installation).filter(head -> head.state() == state).isPresent();
    }

    /** Whether the file begins with this system identifier, whatever its format and checksum. */
    public static boolean beginsWith(Path dataDirectory, String systemId) {
        return systemId(dataDirectory).filter(systemId::equals).isPresent();
    }

    /** The system identifier, without a check of the file's format and checksum. */
    public static Optional<String> systemId(Path dataDirectory) {
        return firstBytes(dataDirectory).map(bytes -> Long.toUnsignedString(bytes.getLong(0)));
    }

    private static Optional<ByteBuffer> firstBytes(Path dataDirectory) {
        try {
            return Optional.of(read(dataDirectory, HEAD));
        } catch (IOException e) {
            return Optional.empty(); // absent, or on its way to be removed: nothing to say
        }
    }

    static ByteBuffer read(Path dataDirectory, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        try (FileChannel file =
                FileChannel.open(
                        dataDirectory.resolve("global/pg_control"), StandardOpenOption.READ)) {
            while (buffer.hasRemaining()) {
                if (file.read(buffer) < 0) {
                    throw new IOException("pg_control is too short");
                }
            }
        }
        return buffer;
    }

    private static Optional<Head> headOf(Map<String, String> values) {
        // After a checksum mismatch, pg_controldata warns and prints meaningless values.
        boolean warned = values.containsKey("WARNING") || values.containsKey("pg_controldata");
        String systemId = values.getOrDefault("Database system identifier", "");
        if (warned || !systemId.matches("[0-9]+")) {
            return Optional.empty();
        }
        return data(values)
                .flatMap(
                        data ->
                                Arrays.stream(State.values())
                                        .filter(state -> state.text().equals(data.clusterState()))
                                        .findFirst()
                                        .map(
                                                state ->
                                                        new Head(
                                                                systemId,
                                                                state,
                                                                data.checkpoint(),
                                                                data.timeline())));
    }

    static Optional<StorageFormat> format(ByteBuffer buffer) {
        return StorageFormat.ofControlFile(buffer.getInt(8));
    }

    static Optional<Head> parse(ByteBuffer buffer) {
        int state = buffer.getInt(16);
        if (format(buffer).isEmpty() || state < 0 || state >= State.values().length) {
            return Optional.empty();
        }
        return Optional.of(
                new Head(
                        Long.toUnsignedString(buffer.getLong(0)),
                        State.values()[state],
                        new Lsn(buffer.getLong(32)),
                        buffer.getInt(48)));
    }

    /** Splits the output of pg_controldata: name, colon, value. */
    public static Map<String, String> parse(String output) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : output.split("\n")) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                values.put(line.substring(0, colon).trim(), line.substring(colon + 1).trim());
            }
        }
        return values;
    }

    /** Empty if the map does not look like the output of a working pg_controldata. */
    public static Optional<ControlData> data(Map<String, String> values) {
        try {
            return Optional.of(
                    new ControlData(
                            value(values, "Database cluster state"),
                            Integer.parseInt(value(values, "Latest checkpoint's TimeLineID")),
                            Lsn.parse(value(values, "Latest checkpoint location")),
                            rewindable(values)));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // damaged pg_control; the caller reports the tool's words
        }
    }

    private static boolean rewindable(Map<String, String> values) {
        return values.getOrDefault("wal_log_hints setting", "").equals("on")
                || !values.getOrDefault("Data page checksum version", "0").equals("0");
    }

    static String value(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }
}
