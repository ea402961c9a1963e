package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Three members with WAL segments, checkpoints and an archiver, which run the real {@link
 * ArchivePlanner}. The archive refuses a name that it has. The checks are those of {@code
 * dev/docs/archive-protocol.md}.
 */
final class ArchiveSimulation {
    private static final long SIZE = 1 << 20;
    private static final int EVENTS = 400;
    private static final long UNLIMITED = 10_000;

    /** The decisions under test. A planted bug overrides one. */
    interface Daemon {
        default ArchivePlan plan(ArchiveFacts facts) {
            return ArchivePlanner.plan(facts);
        }

        default List<String> unblock(String refused, List<String> queue, int timeline) {
            return ArchivePlanner.unblock(refused, queue, timeline, false);
        }
    }

    private static final class Member {
        final String name;
        WalSegments wal = new WalSegments(Branch.FIRST, SIZE);
        long current = 1;
        long slot = 1;

        /** The member has promised to keep the segments from this one on. */
        long keepsFrom = 1;

        boolean running = true;
        final Set<String> present = new TreeSet<>();
        final Set<String> queue = new TreeSet<>();
        final Set<String> copies = new TreeSet<>();

        // What the daemon has in memory
        final Set<String> archived = new HashSet<>();
        Optional<ArchiveProgress> own = Optional.empty();
        List<String> owed = List.of();
        Optional<String> refused = Optional.empty();

        Member(String name) {
            this.name = name;
        }

        void forget() {
            archived.clear();
            own = Optional.empty();
            owed = List.of();
        }
    }

    private final Daemon daemon;
    private final Random random;
    private final long room;
    private final List<Member> members = Stream.of("a", "b", "c").map(Member::new).toList();
    private final Set<String> archive = new HashSet<>();
    private final List<String> trace = new ArrayList<>();
    private Member primary = members.getFirst();
    private Optional<ArchiveProgress> published = Optional.empty();
    private boolean archiveUp = true;
    private int newestTimeline = 1;

    ArchiveSimulation(long seed, Daemon daemon) {
        this.daemon = daemon;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.room = seed % 4 == 0 ? 6 : UNLIMITED;
    }

    /** Throws an {@link AssertionError} that begins with the name of the violated check. */
    void run() {
        plan(primary);
        published = primary.own;
        for (int i = 0; i < EVENTS; i++) {
            event(members.get(random.nextInt(members.size())));
        }
        recover();
    }

    private void event(Member member) {
        int choice = random.nextInt(100);
        if (choice < 15) {
            write();
        } else if (choice < 35) {
            replicate(member);
        } else if (choice < 45) {
            runArchiver();
        } else if (choice < 62) {
            plan(member);
        } else if (choice < 70) {
            send(member);
        } else if (choice < 78) {
            published = primary.own.or(() -> published);
        } else if (choice < 88) {
            checkpoint(member);
        } else if (choice < 91) {
            archiveUp = random.nextInt(3) == 0;
            trace.add("archive " + (archiveUp ? "up" : "down"));
        } else if (choice < 94) {
            promote(member);
        } else if (choice < 98) {
            rejoin(member);
        } else if (choice < 99) {
            member.forget();
            trace.add(member.name + " restarts its daemon");
        } else if (member != primary) {
            clone(member, random.nextBoolean());
        }
    }

    private void write() {
        String name = primary.wal.name(primary.current++);
        primary.present.add(name);
        primary.queue.add(name);
        trace.add(primary.name + " completes " + name);
    }

    private boolean hasDiverged(Member member) {
        return member.current > member.wal.firstDifference(primary.wal.branch())
                || member.wal.branch().timeline() > 1
                        && !primary.wal.branch().includes(member.wal.branch());
    }

    private void replicate(Member member) {
        if (member != primary && member.running && !hasDiverged(member)) {
            long end =
                    random.nextBoolean()
                            ? primary.current
                            : Math.min(primary.current, member.current + 1);
            // Another slot keeps the WAL for a standby that is behind.
            LongStream.range(member.current, end)
                    .mapToObj(primary.wal::name)
                    .forEach(member.present::add);
            member.current = end;
            member.wal = end >= primary.wal.firstOwn() ? primary.wal : ancestorAt(end);
        }
    }

    private WalSegments ancestorAt(long number) {
        int timeline = WalSegments.timelineOf(primary.wal.name(number));
        return new WalSegments(
                new Branch(
                        timeline,
                        primary.wal.branch().switchpoints().stream()
                                .filter(it -> it.timeline() < timeline)
                                .toList()),
                SIZE);
    }

    private void runArchiver() {
        Optional<String> next =
                primary.queue.stream()
                        .min(
                                Comparator.<String, Boolean>comparing(
                                                name -> !name.endsWith(".history"))
                                        .thenComparing(name -> name));
        if (next.isPresent() && archiveUp && archive.add(next.get())) {
            primary.queue.remove(next.get());
            trace.add("the archiver of %s archives %s".formatted(primary.name, next.get()));
        } else if (next.isPresent()) {
            primary.refused = next;
            // The daemon can take only files of earlier timelines out of the queue.
            check(
                    !archiveUp
                            || WalSegments.timelineOf(next.get()) < primary.wal.branch().timeline(),
                    "A3: another member has archived " + next.get());
        }
    }

    private ArchiveFacts facts(Member member) {
        return new ArchiveFacts(
                "1",
                member.wal,
                member.current,
                member == primary
                        ? new ArchiveFacts.Primary(0, false, true)
                        : new ArchiveFacts.Standby(primary.wal.branch().timeline()),
                member.own.or(() -> published),
                member.slot,
                room,
                new ArchiveFacts.Segments(
                        Set.copyOf(member.present),
                        new TreeSet<>(
                                member.queue.stream().filter(member.present::contains).toList()),
                        Set.copyOf(member.copies),
                        Set.copyOf(member.archived)));
    }

    private void plan(Member member) {
        if (!member.running) {
            return;
        }
        if (member == primary && member.refused.filter(member.queue::contains).isPresent()) {
            daemon.unblock(
                            member.refused.get(),
                            List.copyOf(member.queue),
                            member.wal.branch().timeline())
                    .forEach(member.queue::remove);
        }
        ArchivePlan plan = daemon.plan(facts(member));
        trace.add(member.name + " plans " + plan);
        plan.dequeued().forEach(member.queue::remove);
        member.slot = Math.max(member.slot, member.wal.number(plan.keepFrom()));
        member.keepsFrom = Math.max(member.keepsFrom, member.current - room);
        member.owed = plan.owed();
        member.own = plan.progress();
        member.own.ifPresent(this::checkProgress);
        check(
                member.current - member.slot <= room,
                "A4: the slot of " + member.name + " keeps too much");
    }

    private void send(Member member) {
        if (!member.running || !archiveUp) {
            return;
        }
        for (String name : member.owed) {
            if (archive.contains(name)
                    || member.present.contains(name)
                    || member.copies.contains(name)) {
                archive.add(name);
                member.archived.add(name);
                member.copies.remove(name);
                trace.add(member.name + " archives " + name);
            }
        }
        member.own.stream()
                .flatMap(this::gap)
                .filter(archive::contains)
                .forEach(member.archived::add);
    }

    private Stream<String> gap(ArchiveProgress progress) {
        return progress.gap().stream()
                .flatMapToLong(
                        it ->
                                LongStream.range(
                                        primary.wal.number(it.from()), primary.wal.number(it.to())))
                .mapToObj(primary.wal::name);
    }

    private void checkpoint(Member member) {
        if (!member.running) {
            return;
        }
        for (String name : List.copyOf(member.present)) {
            if (member.wal.number(name) < member.slot
                    && !(member == primary && member.queue.contains(name))) {
                check(
                        !isNeeded(name)
                                || member.copies.contains(name)
                                || member.wal.number(name) < member.keepsFrom,
                        "A1: %s removes %s".formatted(member.name, name));
                member.present.remove(name);
                member.queue.remove(name);
            }
        }
    }

    private boolean isNeeded(String name) {
        return primary.wal.contains(name)
                && primary.wal.number(name) < primary.current
                && !archive.contains(name);
    }

    /** Any standby can be promoted, also one that is behind, or on an abandoned timeline. */
    private void promote(Member member) {
        if (member == primary || !member.running || newestTimeline > 15) {
            return;
        }
        primary.running = false;
        primary.forget();
        primary = member;
        member.forget();
        member.refused = Optional.empty();
        Branch parent = member.wal.branch();
        List<Branch.Switchpoint> history = new ArrayList<>(parent.switchpoints());
        history.add(
                new Branch.Switchpoint(
                        parent.timeline(), new Lsn(member.current * SIZE + ++newestTimeline)));
        member.queue.add(WalSegments.name(parent.timeline(), member.current, SIZE) + ".partial");
        member.queue.add("%08X.history".formatted(newestTimeline));
        member.wal = new WalSegments(new Branch(newestTimeline, history), SIZE);
        trace.add(
                "%s is promoted to timeline %d in segment %d"
                        .formatted(member.name, newestTimeline, member.current));
    }

    private void rejoin(Member member) {
        if (member != primary && hasDiverged(member)) {
            replaceWal(member);
            member.present.addAll(primary.present);
            member.queue.addAll(primary.queue);
            member.keepsFrom = Math.max(member.slot, member.keepsFrom);
            trace.add(member.name + " is rewound");
        }
        member.running = true;
    }

    private void clone(Member member, boolean diskIsLost) {
        if (diskIsLost) {
            member.present.clear();
            member.copies.clear();
        }
        replaceWal(member);
        member.slot = member.current;
        member.keepsFrom = member.current;
        member.running = true;
        trace.add(member.name + (diskIsLost ? " loses its disk" : " is reinitialized"));
    }

    private void replaceWal(Member member) {
        member.forget();
        daemon.plan(facts(member)).owed().stream()
                .filter(member.present::contains)
                .forEach(member.copies::add);
        member.present.clear();
        member.queue.clear();
        member.wal = primary.wal;
        member.current = primary.current;
    }

    private void checkProgress(ArchiveProgress progress) {
        List<String> gap = gap(progress).toList();
        for (long number = 1; number < primary.wal.number(progress.position().end()); number++) {
            String name = primary.wal.name(number);
            check(
                    archive.contains(name) || gap.contains(name),
                    "A2: the progress hides that the archive lacks " + name);
        }
    }

    /** All faults end. */
    private void recover() {
        archiveUp = true;
        trace.add("all faults end");
        plan(primary);
        published = primary.own;
        List<String> kept =
                members.stream()
                        .flatMap(
                                it ->
                                        Stream.concat(
                                                it.copies.stream(),
                                                it.present.stream()
                                                        .filter(
                                                                name ->
                                                                        it.wal.number(name)
                                                                                >= it.slot)))
                        .filter(this::isNeeded)
                        .toList();
        for (int round = 0; round < EVENTS; round++) {
            runArchiver();
            published = primary.own;
            for (Member member : members) {
                rejoin(member);
                replicate(member);
                plan(member);
                send(member);
                checkpoint(member);
            }
            if (round > 20 && primary.queue.isEmpty()) {
                break;
            }
        }
        check(primary.queue.isEmpty(), "A3: the archiver is blocked by " + primary.queue);
        check(archive.containsAll(kept), "A5: the archive lacks some of " + kept);
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(
                    violation
                            + "\n"
                            + String.join(
                                    "\n",
                                    trace.subList(Math.max(0, trace.size() - 60), trace.size())));
        }
    }
}
