package io.matriarch.election;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which faults happen when. A fault can begin while earlier ones still last. */
record FaultSchedule(String title, List<Fault> faults) {
    /** What happens. The weight is the relative frequency in a random schedule. */
    enum Kind {
        /** Everything on the member is killed, and the daemon is started again later. */
        KILL_NODE(4),
        /** Only the daemon is killed. PostgreSQL and the guardian keep running. */
        KILL_DAEMON(1),
        /** The postmaster is killed, and the daemon restarts it. */
        CRASH_POSTGRES(3),
        FREEZE_DAEMON(2),
        /** The daemon and PostgreSQL are frozen. The guardian keeps running. */
        FREEZE_DAEMON_AND_POSTGRES(1),
        /** The member is cut off from the other members and from the DCS. */
        ISOLATE(2),
        CUT_FROM_DCS(1),
        CUT_FROM_MEMBERS(2),
        /**
         * A standby is reinitialized from a backup that is older than all commits. The fault lasts
         * as long as the restore, and waits until a standby accepts it.
         */
        REINIT_FROM_OLD_BACKUP(2),
        DELETE_LEADER_KEY(2),
        BACK_UP_DCS(1),
        /** The DCS is restored from the latest backup. */
        RESTORE_DCS(2);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        boolean affectsMember() {
            return this != DELETE_LEADER_KEY && this != BACK_UP_DCS && this != RESTORE_DCS;
        }

        boolean lasts() {
            return affectsMember() && this != CRASH_POSTGRES;
        }

        boolean isPartition() {
            return this == ISOLATE || this == CUT_FROM_DCS || this == CUT_FROM_MEMBERS;
        }
    }

    /** A member, by its role when the fault begins. */
    enum Target {
        /** The member that acknowledged the latest commit. */
        PRIMARY,
        /** Of the two other members, the one whose name sorts first. */
        FIRST_STANDBY,
        SECOND_STANDBY
    }

    /**
     * @param start seconds after the start of the schedule
     * @param target ignored if the kind affects no member
     * @param seconds how long it lasts
     */
    record Fault(int start, Kind kind, Target target, int seconds) {
        int end() {
            return start + seconds;
        }

        String describe() {
            return "%4d s  %s%s%s"
                    .formatted(
                            start,
                            kind,
                            kind.affectsMember() ? " " + target : "",
                            kind.lasts() ? " for " + seconds + " s" : "");
        }
    }

    /**
     * The same seed and duration always give the same schedule. Faults come in bursts, with enough
     * time in between for the cluster to acknowledge new commits. The first four bursts contain
     * every kind of fault, and begin within three minutes.
     */
    static FaultSchedule random(long seed, Duration duration) {
        Random random = new Random(seed);
        List<Kind> kinds =
                Stream.of(Kind.values())
                        .flatMap(kind -> Stream.generate(() -> kind).limit(kind.weight))
                        .toList();
        List<Fault> faults =
                new ArrayList<>(List.of(new Fault(0, Kind.BACK_UP_DCS, Target.PRIMARY, 0)));
        List<Kind> missing = new ArrayList<>(List.of(Kind.values()));
        missing.remove(Kind.BACK_UP_DCS);
        Collections.shuffle(missing, random);
        int now = 2;
        while (now < duration.toSeconds()) {
            int least = missing.isEmpty() ? 2 : 3;
            for (int left = Math.max(least, 2 + random.nextInt(3)); left > 0; left--) {
                Kind kind =
                        missing.isEmpty()
                                ? kinds.get(random.nextInt(kinds.size()))
                                : missing.remove(0);
                Target target =
                        kind != Kind.REINIT_FROM_OLD_BACKUP && random.nextBoolean()
                                ? Target.PRIMARY
                                : Target.values()[1 + random.nextInt(2)];
                // Some faults are shorter than the lease, and some are longer.
                int seconds = kind.lasts() ? 2 + random.nextInt(2 * Plans.TTL) : 0;
                faults.add(new Fault(now, kind, target, seconds));
                now += random.nextInt(Plans.TTL / 2 + 1);
            }
            now += Plans.TTL + random.nextInt(2 * Plans.TTL);
        }
        faults.removeIf(fault -> fault.start() >= duration.toSeconds());
        return new FaultSchedule("seed " + seed, List.copyOf(faults));
    }

    /** The second at which the last fault ends. */
    int end() {
        return faults.stream().mapToInt(Fault::end).max().orElse(0);
    }

    String describe() {
        return faults.stream()
                .map(Fault::describe)
                .collect(Collectors.joining("\n", "Fault schedule, " + title + ":\n", "\n"));
    }
}
