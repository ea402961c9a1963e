package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.model.ProblemCode.DISK_NEARLY_FULL;
import static io.matriarch.engine.model.ProblemCode.SLOT_RETAINS_WAL;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HeldWal;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Sizes;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.ServerDiagnostics.Disk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A disk that is nearly full, and what fills it with WAL: a slot or a failing archiver. */
final class DiskChecks {
    private static final long GB = 1L << 30;
    private static final Pattern SLOT_NAME = Pattern.compile("[a-z0-9_]+");

    private final Situation s;
    private final ServerDiagnostics server;
    private final String name;

    DiskChecks(ProblemFacts facts) {
        this.s = facts.situation();
        this.server = facts.server();
        this.name = s.me().name();
    }

    List<Finding> check() {
        return Stream.of(fullDisk(), retainedWal(), ArchiveChecks.archiver(server, name))
                .flatMap(Optional::stream)
                .map(finding -> finding.about(name))
                .toList();
    }

    private Optional<Finding> fullDisk() {
        List<Disk> full = server.disks().stream().filter(disk -> isBelow(disk, 10, 50)).toList();
        if (full.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(DISK_NEARLY_FULL, "a disk of " + name + " is nearly full")
                        .criticalIf(full.stream().anyMatch(disk -> isBelow(disk, 3, 5)))
                        .withEvidence(
                                full.stream()
                                        .map(DiskChecks::describe)
                                        .collect(Collectors.joining("; ")))
                        .withRemedy(
                                "enlarge the file system or delete other files; never delete files"
                                        + " in pg_wal or in raft.data_dir"));
    }

    /** A small percentage of a large disk can still be plenty, so both limits must be reached. */
    private static boolean isBelow(Disk disk, int percent, int gigabytes) {
        return disk.availableBytes() < Math.min(disk.totalBytes() / 100 * percent, gigabytes * GB);
    }

    private static String describe(Disk disk) {
        return "\"%s\" has %s of %s free"
                .formatted(
                        disk.directory(),
                        Sizes.text(disk.availableBytes()),
                        Sizes.text(disk.totalBytes()));
    }

    private Optional<Finding> retainedWal() {
        Optional<PostgresStatus> status = s.local().status();
        if (status.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Lsn> slots = new TreeMap<>(status.get().slots());
        if (!s.named() && !s.primary()) {
            // A slot that is also behind on the leader is the leader's to report.
            s.lastView()
                    .map(
                            view ->
                                    HeldWal.of(
                                            view.status().optime(),
                                            view.status().slots(),
                                            s.settings()))
                    .ifPresent(onLeader -> slots.keySet().removeAll(onLeader.slots().keySet()));
        }
        HeldWal held = HeldWal.of(status.get().lastPosition(), slots, s.settings());
        return held.slots().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(
                        largest ->
                                withSlotRemedy(
                                        Finding.of(
                                                        SLOT_RETAINS_WAL,
                                                        "a replication slot on %s retains more WAL than maximum_lag_on_slot"
                                                                .formatted(name))
                                                .withEvidence(String.join("; ", held.sentences())),
                                        largest.getKey()));
    }

    private Finding withSlotRemedy(Finding finding, String slot) {
        if (slot.equals(ArchiveProgress.SLOT)) {
            return finding.withRemedy(
                    "repair the WAL archive or archive_command; slot %s keeps the WAL that is not archived yet"
                            .formatted(slot));
        }
        Optional<ClusterView> view = s.lastView();
        boolean ofMember =
                view.stream()
                        .flatMap(
                                seen ->
                                        Stream.concat(
                                                seen.members().keySet().stream().map(SlotName::of),
                                                seen.status().retainSlots().stream()))
                        .anyMatch(slot::equals);
        if (ofMember || !SLOT_NAME.matcher(slot).matches()) {
            return finding.withRemedy(
                    "get the member that uses slot %s streaming again; the slot of a member that stays down is dropped after member_slots_ttl"
                            .formatted(slot));
        }
        String remedy =
                "reconnect the consumer of slot %s, or drop the slot, after which the consumer must be resynchronized"
                        .formatted(slot);
        return SlotSettings.of(s.settings().document()).permanent().containsKey(slot)
                ? finding.withRemedy(
                        remedy, Commands.ctl(s, "edit-config", "-s", "slots." + slot + "=null"))
                : finding.withRemedy(
                        remedy, Commands.sql(s, "SELECT pg_drop_replication_slot('" + slot + "')"));
    }
}
