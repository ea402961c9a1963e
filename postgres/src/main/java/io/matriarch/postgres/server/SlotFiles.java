package io.matriarch.postgres.server;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PostgresFeature;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The names of the persistent replication slots in pg_replslot that are not invalidated. */
public record SlotFiles(Set<String> physical, Set<String> logical) {
    // Offsets in ReplicationSlotOnDisk
    private static final int DATABASE = 80;
    private static final int PERSISTENCY = 84;
    private static final int RESTART_LSN = 96;
    private static final int INVALIDATED = 104;
    private static final int LENGTH = 112;

    public static SlotFiles read(Path dataDirectory, int major) throws IOException {
        SlotFiles slots = new SlotFiles(new HashSet<>(), new HashSet<>());
        try {
            for (Path slot : new DataDirectory(dataDirectory.resolve("pg_replslot")).entries()) {
                String name = slot.getFileName().toString();
                if (!name.endsWith(".tmp") && Files.isDirectory(slot)) {
                    state(slot)
                            .filter(it -> it.getInt(PERSISTENCY) == 0 && !isInvalidated(it, major))
                            .map(it -> it.getInt(DATABASE) == 0 ? slots.physical : slots.logical)
                            .ifPresent(names -> names.add(name));
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return slots;
    }

    /** Where the WAL begins that a stopped server keeps for this slot, if it keeps any. */
    public static Optional<Lsn> position(Installation installation, String name)
            throws IOException {
        return state(installation.dataPath().resolve("pg_replslot").resolve(name))
                .filter(it -> !isInvalidated(it, installation.directory().major()))
                .map(it -> new Lsn(it.getLong(RESTART_LSN)))
                .filter(it -> !it.isZero());
    }

    private static boolean isInvalidated(ByteBuffer state, int major) {
        return PostgresFeature.SLOT_INVALIDATION_CAUSE.isIn(major)
                ? state.getInt(INVALIDATED) != 0
                : state.getLong(RESTART_LSN) == 0 && state.getLong(INVALIDATED) != 0;
    }

    /** Empty if the slot has just been dropped. */
    private static Optional<ByteBuffer> state(Path slot) throws IOException {
        try (InputStream in = Files.newInputStream(slot.resolve("state"))) {
            byte[] bytes = in.readNBytes(LENGTH);
            if (bytes.length < LENGTH) {
                throw new IOException("file \"" + slot.resolve("state") + "\" is too short");
            }
            return Optional.of(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
