package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Measures the {@link Floor} on a leader, and compares the local WAL with it. */
public final class Floors {
    /** Every size of a WAL page is a multiple of this. */
    private static final int SMALLEST_PAGE = 1024;

    private Floors() {}

    /** What this member publishes with a renewal; empty unless it leads in synchronous mode. */
    static Optional<Floor> published(Situation s) {
        return s.term()
                .filter(term -> s.hasOwnTerm())
                .flatMap(term -> s.memory().terms().own().floor().map(lsn -> of(s, term, lsn)));
    }

    private static Floor of(Situation s, Term term, Lsn position) {
        Map<String, Lsn> flushed = new TreeMap<>();
        Stream.concat(term.sync().voters().stream(), standbys(s).names().names().stream())
                .filter(name -> !name.equals(StandbyNames.NOBODY))
                .forEach(name -> flushed.put(name, mostFlushedBy(s, name).min(position)));
        Lsn listed = flushed.values().stream().min(Lsn::compareTo).orElse(Lsn.ZERO);
        // In strict mode, the next leader lists this one.
        flushed.put(term.leader(), position);
        WalPosition wal = new WalPosition(term.timelines().current().tip(), position);
        return new Floor(term.systemId(), term.number(), wal, listed, flushed, Optional.empty());
    }

    /** The most that this standby has flushed while it was listed, also if it is gone now. */
    private static Lsn mostFlushedBy(Situation s, String name) {
        Lsn before =
                s.recorded().floorKey().map(floor -> floor.flushed().get(name)).orElse(Lsn.ZERO);
        Lsn now = flushedBy(s, name);
        return endsRecord(now) ? before.max(now) : before;
    }

    private static SynchronousStandbys standbys(Situation s) {
        return s.local()
                .status()
                .filter(any -> s.primary())
                .map(PostgresStatus::synchronous)
                .orElse(SynchronousStandbys.NONE);
    }

    /** How far the local primary has seen this standby flush; zero unless it streams. */
    static Lsn flushedBy(Situation s, String name) {
        return standbys(s).streaming().stream()
                .filter(standby -> standby.name().equalsIgnoreCase(name))
                .map(Standby::flushed)
                .min(Lsn::compareTo)
                .orElse(Lsn.ZERO);
    }

    /**
     * A flush that ends at a page boundary can end within a record, which no member could report
     * after a crash.
     */
    private static boolean endsRecord(Lsn flushed) {
        return flushed.bytes() % SMALLEST_PAGE != 0;
    }

    /**
     * The floor with which a term begins. A manual failover below the floor resets it. The leader's
     * own position would not do: it can lie within a record that the promotion discards.
     */
    static Optional<Lsn> first(Situation s, Branch branch) {
        Lsn share = s.myWal().flatMap(branch::shareOf).orElse(Lsn.ZERO);
        Lsn floor = s.recorded().floorOn(branch).orElse(Lsn.ZERO);
        return Optional.of(floor.after(share) ? Lsn.ZERO : floor)
                .filter(any -> StandbyCluster.usesSynchronousMode(s));
    }

    /** The leader's floor after this observation. */
    static Optional<Lsn> next(Situation s) {
        if (!StandbyCluster.usesSynchronousMode(s)) {
            return Optional.empty();
        }
        Lsn last = s.memory().terms().own().floor().orElse(Lsn.ZERO);
        if (!s.primary() || !s.cluster().sync().leader().equals(Optional.of(s.me().name()))) {
            return Optional.of(last);
        }
        PostgresStatus status = s.local().status().orElseThrow();
        // In maintenance mode, the operator may set the primary back on purpose.
        Lsn kept = Maintenance.leavesPostgresToOperator(s) ? last.min(status.position()) : last;
        return Optional.of(kept.max(acknowledged(status).orElse(Lsn.ZERO)));
    }

    /** How far commits could have been acknowledged. */
    private static Optional<Lsn> acknowledged(PostgresStatus status) {
        StandbyNames names = status.synchronous().names();
        Optional<Lsn> flushed =
                names.count() == 0
                        ? Optional.of(status.position())
                        : status.synchronous().streaming().stream()
                                .filter(standby -> names.names().contains(standby.name()))
                                .map(Standby::flushed)
                                .sorted(Comparator.reverseOrder())
                                .skip(names.count() - 1L)
                                .findFirst();
        return flushed.map(status.position()::min).filter(Floors::endsRecord);
    }

    /** The floor that the running primary fails to reach, because its data was set back. */
    public static Optional<Lsn> missedByPrimary(Situation s) {
        if (!StandbyCluster.usesSynchronousMode(s) || !s.primary() || s.myWal().isEmpty()) {
            return Optional.empty();
        }
        WalPosition wal = s.myWal().get();
        Optional<Lsn> floor =
                s.hasOwnTerm()
                        ? s.memory().terms().own().floor()
                        : s.recorded().floorOn(wal.branch());
        return floor.filter(needed -> needed.after(wal.end()));
    }

    /**
     * The position that this member's WAL must reach for its ID to stay valid. It is unknown
     * without the DCS. Before the first read, so is the mode: the saved settings may be from a
     * snapshot.
     */
    static Optional<Lsn> confirmed(Situation s) {
        boolean synchronous = StandbyCluster.usesSynchronousMode(s);
        if (s.view().isEmpty() && (synchronous || s.lastView().isEmpty())) {
            return Optional.empty();
        }
        RecordedState recorded = s.recorded();
        Branch branch = recorded.branch().orElse(Branch.FIRST);
        return Optional.of(synchronous ? recorded.confirmedBy(s.me().name(), branch) : Lsn.ZERO);
    }

    /** The position that a crashed primary's WAL must reach before a recovery may append to it. */
    public static Lsn beforeCrashRecovery(Situation s) {
        return s.recorded()
                .branch()
                .filter(any -> StandbyCluster.usesSynchronousMode(s) && s.unlocked())
                .flatMap(s.recorded()::floorOn)
                .orElse(Lsn.ZERO);
    }
}
