package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.LogCheck.TornTail;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the Raft files of a stopped member, and repairs them where that is safe.
 *
 * <p>A member acknowledges an entry only after fsync, so a torn write can be cut off. That needs no
 * other member, because a power failure can hit all of them. After any other damage, the member
 * gives up all its data and joins again, but only if the others have a quorum without it. Otherwise
 * its files may hold the last copy of an entry, and the operator decides.
 */
final class StorageRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StorageRepair.class);

    private final RaftSettings settings;
    private final Address self;
    private final Path folder;
    private final Wire wire;
    private final DamagedCopies copies;

    StorageRepair(RaftSettings settings, Path folder, Wire wire) {
        this.settings = settings;
        this.self = settings.self().orElseThrow();
        this.folder = folder;
        this.wire = wire;
        this.copies = new DamagedCopies(folder);
    }

    /**
     * Afterwards, the member has either usable data or none.
     *
     * @param contacts the members to ask for a quorum
     * @throws IOException with the file and the remedy, if the member must not start
     */
    void run(List<Address> contacts) throws IOException {
        Path data = MemberFolder.data(folder);
        try {
            repairLocally(data);
        } catch (DamagedFileException damage) {
            requireQuorum(contacts, data, damage);
            Path copy = copies.move(data);
            LOG.warn(
                    "Raft member {} moved its data to \"{}\" and will copy the data from the other"
                            + " voters, because {}; check the disk",
                    self,
                    copy,
                    damage.getMessage());
        }
    }

    private void repairLocally(Path data) throws IOException {
        Path current = data.resolve("current");
        MetadataCheck.checkVote(current);
        try (RaftStorage storage =
                RaftStorage.newBuilder()
                        .setDirectory(data.toFile())
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                        .build()) {
            // Takes Ratis's lock, so the log of a running process is never cut.
            storage.initialize();
            long snapshotIndex =
                    new SnapshotFiles()
                            .open(storage)
                            .map(saved -> saved.last().getIndex())
                            .orElse(-1L);
            long votersIndex = MetadataCheck.votersIndex(current, snapshotIndex >= 0);
            Optional<TornTail> torn = LogCheck.run(current, Math.max(snapshotIndex, votersIndex));
            if (torn.isPresent()) {
                cut(torn.get());
            }
        }
    }

    private void cut(TornTail tail) throws IOException {
        Path copy = copies.copy(tail.file());
        if (tail.offset() == 0) {
            Files.delete(tail.file());
            SnapshotFiles.force(tail.file().getParent());
        } else {
            try (FileChannel segment = FileChannel.open(tail.file(), StandardOpenOption.WRITE)) {
                segment.truncate(tail.offset()).force(true);
            }
        }
        LOG.warn(
                "Raft member {} cut off an incomplete write at the end of its log: entry {} at byte"
                        + " {} of \"{}\"; the original file is kept as \"{}\"; this is expected after"
                        + " a power failure, otherwise check the disk",
                self,
                tail.index(),
                tail.offset(),
                tail.file(),
                copy);
    }

    private void requireQuorum(List<Address> contacts, Path data, DamagedFileException damage)
            throws IOException {
        String remedy =
                "move \"%s\" out of raft.data_dir; then, if matriarchctl raft status shows no quorum, run matriarchctl raft recover"
                        .formatted(data);
        if (contacts.isEmpty()) {
            throw new IOException(
                    "%s; there is no other member to copy the data from; to start without this data, %s"
                            .formatted(damage.getMessage(), remedy),
                    damage);
        }
        try {
            new Membership(wire, contacts, settings).confirmedLeader();
        } catch (IOException e) {
            throw new IOException(
                    "%s; this member rejoins when the other voters have a quorum (%s); start them, or if they cannot form a majority, %s"
                            .formatted(damage.getMessage(), ErrorText.of(e), remedy),
                    e);
        }
    }
}
