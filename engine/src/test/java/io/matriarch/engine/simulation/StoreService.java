package io.matriarch.engine.simulation;

import io.matriarch.conformance.memory.MemoryDcsProvider;
import io.matriarch.conformance.memory.MemoryStore;
import io.matriarch.engine.codec.Json;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The store as a whole, on true time, and an operator's own way to it, which never fails. */
final class StoreService {
    private static final Pattern SYSTEM_ID = Pattern.compile("[0-9]{10,}");

    static final Scope SCOPE = new Scope("/service/", "sim");

    private final World world;
    private final Scope scope;
    private final LeaseClock clock;
    private MemoryStore store;
    private MemoryDcsProvider provider;
    private Dcs operator;
    private final List<Runnable> onReplacement = new ArrayList<>();
    private Optional<String> configured = Optional.empty();
    private final List<Runnable> onRecovery = new ArrayList<>();
    // The checks ask after each event, and few events change the store.
    private Optional<Snapshot> known = Optional.empty();
    private Optional<String> holder = Optional.empty();
    private boolean holderChanged;
    private State state = State.HEALTHY;
    private StoreKind kind = StoreKind.EXACT;
    private Consumer<String> onBreach = holder -> {};
    private Consumer<Set<String>> onOlderFailsafe = named -> {};

    private long restoredAt = Long.MIN_VALUE / 2;
    private long alarmAt = Long.MAX_VALUE;
    private String note = "";
    private String failsafeText = "";
    private Set<String> failsafe = Set.of();
    private boolean slowCommits;
    private boolean paused;
    private long pauseEndedAt = Long.MIN_VALUE / 2;
    private long pauseBeganAt = Long.MIN_VALUE / 2;
    private boolean follows;
    private long turnedAt = Long.MIN_VALUE / 2;
    private long forcedAt = Long.MIN_VALUE / 2;
    private Optional<String> forcedBy = Optional.empty();
    private long wipedAt = Long.MIN_VALUE / 2;

    StoreService(World world, Scope scope) {
        this.scope = scope;
        this.world = world;
        this.clock = new LeaseClock(world);
        startEmpty();
    }

    private void startEmpty() {
        store = new MemoryStore(clock);
        provider = new MemoryDcsProvider(store);
        operator = provider.open(config(Optional.empty()), this::heard);
    }

    /** What all clients see of it. */
    enum State {
        HEALTHY,
        SLOW,
        /** Connections are refused. */
        STOPPED,
        /** Connections are accepted and nothing is answered. */
        FROZEN
    }

    Scope scope() {
        return scope;
    }

    StoreKind kind() {
        return kind;
    }

    void behaveLike(StoreKind like) {
        kind = like;
        clock.pace(like.pace());
    }

    /** As when it has lost its own leader: every lease ends so much later. */
    void prolongLeases(Duration time) {
        if (serves()) {
            clock.rest(time);
            arm();
        }
    }

    /** The session of the leader ends before its time, and both of its records with it. */
    void endLeaseEarly() {
        holder().ifPresent(onBreach);
        snapshot().entry(EntryKind.LEADER).flatMap(Entry::session).ifPresent(store::endSession);
    }

    /** Hears whose lease ends before the time that was promised. */
    void onBreach(Consumer<String> listener) {
        onBreach = listener;
    }

    /**
     * What members wrote is as it was then, and whoever led then has the lease for a ttl. Versions
     * do not go back, and what operators wrote stays.
     */
    void restore(Snapshot backup) {
        rollBack(() -> overwriteWith(backup));
    }

    /**
     * Replaces the DCS by one that was loaded from the backup, so that versions go back too. The
     * operator then writes the current configuration and failover request again.
     */
    void restoreWithVersions(Snapshot backup) {
        Snapshot current = snapshot();
        rollBack(() -> replaceWith(backup));
        for (EntryKind key : List.of(EntryKind.CONFIG, EntryKind.FAILOVER)) {
            Optional<String> wanted = current.entry(key).map(Entry::text);
            if (!wanted.equals(text(key))) {
                operator.write(key, wanted.map(Value::of), Guard.any(), soon());
                forget();
            }
        }
    }

    /** Replaces the DCS by a new one without keys, whose versions start again. */
    void replaceWithEmpty() {
        world.setBack();
        endLeaseEarly();
        onOlderFailsafe.accept(failsafe());
        replaceWith(Snapshot.empty(0));
        wipedAt = world.nanos();
        onRecovery.forEach(Runnable::run);
    }

    private void replaceWith(Snapshot backup) {
        startEmpty();
        new DcsBackup(store, name -> provider.open(config(Optional.of(name)), hint -> {}), soon())
                .load(backup);
        forget();
        onReplacement.forEach(Runnable::run);
    }

    /** The task runs when the DCS has been replaced, and clients must connect again. */
    void onReplacement(Runnable task) {
        onReplacement.add(task);
    }

    /** When the DCS was last restored or emptied; long ago if it never was. */
    long rolledBackAt() {
        return Math.max(restoredAt, wipedAt);
    }

    /** The configuration that the operator wrote last, whatever the DCS has now. */
    Optional<String> configuredByOperator() {
        return configured;
    }

    /** The operator deletes the leader key while its lease is valid. */
    void deleteLeaderKey() {
        holder().ifPresent(onBreach);
        loseLeader();
    }

    private void overwriteWith(Snapshot backup) {
        for (EntryKind key :
                List.of(EntryKind.STATUS, EntryKind.HISTORY, EntryKind.SYNC, EntryKind.FAILSAFE)) {
            backup.entry(key).ifPresentOrElse(old -> put(key, old.text()), () -> delete(key));
        }
        backup.members().forEach((name, record) -> revive(name, record, backup));
    }

    private void rollBack(Runnable load) {
        Set<String> named = failsafe();
        world.setBack();
        endLeaseEarly();
        load.run();
        restoredAt = world.nanos();
        if (!named.equals(failsafe())) {
            onOlderFailsafe.accept(named);
        }
        arm();
    }

    /** Hears whom the failsafe key named before older data took its place. */
    void onOlderFailsafe(Consumer<Set<String>> listener) {
        onOlderFailsafe = listener;
    }

    private void revive(String name, Entry record, Snapshot backup) {
        try (Dcs session = provider.open(config(Optional.of(name)), hint -> {})) {
            session.touch(new MemberEntry(name, Value.of(record.text()), "", ""), soon());
            if (backup.leader().filter(name::equals).isPresent()) {
                session.acquire(backup, soon());
            }
        }
    }

    State state() {
        return state;
    }

    boolean serves() {
        return state == State.HEALTHY || state == State.SLOW;
    }

    void set(State next) {
        boolean recovered = !serves() && (next == State.HEALTHY || next == State.SLOW);
        if (serves() && (next == State.STOPPED || next == State.FROZEN) && kind.restsInAnOutage()) {
            clock.rest(Duration.ofDays(1));
        }
        state = next;
        if (recovered) {
            prolongLeases(Duration.ZERO);
            List.copyOf(onRecovery).forEach(Runnable::run);
        }
    }

    /** Each call, also a read, takes 1 to 3 s longer. */
    void commitSlowly(boolean on) {
        slowCommits = on;
    }

    boolean commitsSlowly() {
        return slowCommits;
    }

    void onRecovery(Runnable task) {
        onRecovery.add(task);
    }

    /** What the store says of itself from now on. */
    void declares(String something) {
        note = something;
    }

    DcsTraits traits(DcsTraits known) {
        return new DcsTraits(
                known.effectiveTtl(),
                known.smallestTtl(),
                kind.mayEndEarly(),
                known.linearizableReads(),
                note);
    }

    MemoryDcsProvider provider() {
        return provider;
    }

    private DcsConfig config(Optional<String> member) {
        return config(member, DcsSettings.defaults(), world);
    }

    DcsConfig config(Optional<String> member, DcsSettings timing, Ticker ticker) {
        return new DcsConfig(scope, member, new Section("memory", Map.of()), timing, ticker);
    }

    /** Call after each operation: sessions end by themselves, on true time. */
    void arm() {
        OptionalLong next = store.nextExpiry();
        long at = next.isPresent() ? clock.trueTime(next.getAsLong()) : Long.MAX_VALUE;
        if (next.isPresent() && (at < alarmAt || alarmAt <= world.nanos())) {
            alarmAt = at;
            world.at(
                    alarmAt,
                    () -> {
                        // One that an earlier alarm has replaced sets no further one.
                        if (alarmAt == at) {
                            alarmAt = Long.MAX_VALUE;
                            store.expire();
                            arm();
                        }
                    });
        }
    }

    /** Who holds the lease by the store's own word. */
    Optional<String> holder() {
        if (holderChanged) {
            holder = store.holder(scope);
            holderChanged = false;
        }
        return holder;
    }

    Snapshot snapshot() {
        if (known.isEmpty()) {
            known = Optional.of(operator.read(scope, soon()));
        }
        return known.get();
    }

    private void heard(Set<EntryKind> hint) {
        known = Optional.empty();
        holderChanged |= hint.isEmpty() || hint.contains(EntryKind.LEADER);
    }

    private void forget() {
        holderChanged = true;
        known = Optional.empty();
    }

    Optional<String> text(EntryKind kind) {
        return snapshot().entry(kind).map(Entry::text);
    }

    /** Whom the failsafe key names. */
    Set<String> failsafe() {
        String text = text(EntryKind.FAILSAFE).orElse("{}");
        if (!text.equals(failsafeText)) {
            failsafeText = text;
            failsafe = Json.object(text).keySet();
        }
        return failsafe;
    }

    /** Writes as an operator does. */
    void put(EntryKind kind, String text) {
        operator.write(kind, Optional.of(Value.of(text)), Guard.any(), soon());
        forget();
        if (kind == EntryKind.CONFIG) {
            configured = Optional.of(text);
            notePause(text.contains("\"pause\":true"));
            noteSite(text.contains("\"standby_cluster\":"));
        }
        if (kind == EntryKind.FAILOVER
                && text.contains("\"member\"")
                && !text.contains("\"leader\"")) {
            forcedAt = world.nanos();
            forcedBy = Optional.of(text);
        }
        arm();
    }

    /** An operator who names a candidate and no leader accepts a loss. */
    boolean isForced() {
        String request = text(EntryKind.FAILOVER).orElse("");
        return request.contains("\"member\"") && !request.contains("\"leader\"");
    }

    /** Likewise, and the candidate is this member. */
    boolean isForced(String candidate) {
        return isForced()
                && candidate.equals(
                        Json.object(text(EntryKind.FAILOVER).orElseThrow()).get("member"));
    }

    /** The operator named a new leader and no old one, and so answers for what that one does. */
    boolean forcedSince(long nanos) {
        return forcedAt >= nanos;
    }

    /** Such a request of the operator waits to be carried out, however long ago it was made. */
    boolean awaitsForcedLeader() {
        return forcedBy.isPresent() && forcedBy.equals(text(EntryKind.FAILOVER));
    }

    /** True nanoseconds at which maintenance mode last began; negative if it never did. */
    long pauseBeganAt() {
        return pauseBeganAt;
    }

    private void notePause(boolean now) {
        if (!paused && now) {
            pauseBeganAt = world.nanos();
        }
        if (paused && !now) {
            pauseEndedAt = world.nanos();
        }
        paused = now;
    }

    private void noteSite(boolean now) {
        if (follows != now) {
            follows = now;
            turnedAt = world.nanos();
        }
    }

    /** The configuration has said for so long that the cluster follows another site. */
    boolean followsFor(long nanos) {
        return follows && world.nanos() - turnedAt >= nanos;
    }

    /** It says so, or did until shortly ago. */
    boolean followedWithin(long nanos) {
        return follows || world.nanos() - turnedAt < nanos;
    }

    /** Maintenance mode is on, or was until shortly ago. */
    boolean pausedWithin(long nanos) {
        return paused || world.nanos() - pauseEndedAt < nanos;
    }

    /** The valid system identifier of the cluster. */
    Optional<String> systemId() {
        return text(EntryKind.INITIALIZE).filter(id -> SYSTEM_ID.matcher(id).matches());
    }

    /** A store that breaks its promise: the record vanishes before its time. */
    void loseLeader() {
        store.delete(scope, EntryKind.LEADER.key());
    }

    /** The record suddenly carries another name. */
    void replaceLeader(String name) {
        store.put(scope, EntryKind.LEADER.key(), name);
    }

    /** All that it knew is gone, and it serves on. */
    void wipe() {
        world.setBack();
        operator.purge(soon());
        forget();
        wipedAt = world.nanos();
        arm();
    }

    /** Leases that it granted before are worth nothing, and nobody has heard of that yet. */
    boolean wipedWithin(long nanos) {
        return world.nanos() - wipedAt < nanos;
    }

    void delete(EntryKind kind) {
        operator.write(kind, Optional.empty(), Guard.any(), soon());
        forget();
        arm();
    }

    private Deadline soon() {
        return Deadline.after(world, Duration.ofSeconds(1));
    }
}
