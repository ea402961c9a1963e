package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Synchrony;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings.Synchronous;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Synchronous replication: whom a leader's commits wait for, and who may lead after it. What the
 * sync key says never promises more than what acknowledged commits have.
 */
public final class SynchronousRules {
    /** A new value is in force within milliseconds. */
    private static final Duration SOON = Duration.ofMillis(30);

    private static final Duration LEAVING = Duration.ofMillis(250);

    private static final Duration CHECKPOINTER_POLL = Duration.ofMillis(250);

    private SynchronousRules() {}

    /** Somebody's commits wait, or did: only who is named in the key may lead. */
    public static boolean isGuarded(Situation s) {
        return isOn(s) && !s.cluster().sync().isEmpty();
    }

    public static boolean isOn(Situation s) {
        return s.settings().synchronousMode() != SynchronousMode.OFF;
    }

    /** The next change of the synchronous standbys or of the key; empty if there is none. */
    public static Optional<Move> manage(Situation s) {
        if (!isOn(s)) {
            return disable(s);
        }
        Synchrony memory = s.memory().synchrony();
        SyncState published = s.cluster().sync();
        if (memory.key().writing()) {
            return Optional.empty();
        }
        if (memory.key().doubtful()) {
            return Optional.of(overtake(s, published, "the last write got no response"));
        }
        SyncState recorded = s.term().orElseThrow().sync();
        if (!published.equals(recorded)) {
            return s.memory().terms().own().owesSyncWrite()
                            && recorded.leader().equals(Optional.of(s.me().name()))
                    ? publishRecorded(s, published, recorded)
                    : Optional.of(overtake(s, published, "it is not what this leader wrote last"));
        }
        List<String> replaced =
                published.voters().stream()
                        .filter(
                                name ->
                                        s.term()
                                                .orElseThrow()
                                                .isReplaced(name, s.member(name).id()))
                        .toList();
        if (!replaced.isEmpty()) {
            return Optional.of(unlist(s, published, replaced));
        }
        PostgresStatus status = s.local().status().orElseThrow();
        StandbyNames inForce = status.synchronous().names();
        SyncCandidates candidates = new SyncCandidates(s);
        StandbyNames wanted = wanted(s, candidates.fit(), inForce);
        if (memory.mayStillSwitch(inForce, wanted)
                && published.leader().equals(Optional.of(s.me().name()))) {
            return memory.isOverdue(s.localAt())
                    ? await(s, wanted, candidates.unfit())
                    : Optional.of(awaitNewNames(s));
        }
        SyncStep step =
                SyncStep.next(
                        s.me().name(), published, inForce, wanted, confirmed(s, status, wanted));
        if (step instanceof SyncStep.Publish publish) {
            return Optional.of(
                    Move.say(s, "recording the synchronous set in the term")
                            .remembering(
                                    s.memory().withTerms(it -> it.beforeWriting(publish.state())))
                            .then(new Effect.DecideAgain()));
        }
        // Publish the term first, so that members know the new set before a commit relies on it.
        return step instanceof SyncStep.Await await && s.memory().terms().isAnnounced()
                ? await(s, await.names(), candidates.unfit())
                : Optional.empty();
    }

    /** The term is published first, so that a standby that reads the new key can take over. */
    private static Optional<Move> publishRecorded(
            Situation s, SyncState published, SyncState recorded) {
        return Optional.of(
                        publish(s, recorded, "updating the /sync key")
                                .onSuccess(announced(published, recorded)))
                .filter(any -> s.memory().terms().isAnnounced());
    }

    /** A standby with new data is listed again like any other, once it has caught up. */
    private static Move unlist(Situation s, SyncState published, List<String> replaced) {
        return publish(
                        s,
                        SyncStep.without(published, replaced),
                        "removing %s from the /sync key because its data was replaced"
                                .formatted(Reasons.list(replaced)))
                .lookAgainAfter(SOON);
    }

    /** What the key says of a mode that is off would keep members from leading. */
    public static Optional<Move> disable(Situation s) {
        return s.memory().synchrony().key().writing() || s.cluster().sync().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        writing(s, "removing the /sync key")
                                .onSuccess("Disabled synchronous replication")
                                .then(new Effect.DropSync(s.cluster().syncVersion())));
    }

    private static StandbyNames wanted(Situation s, List<String> fit, StandbyNames inForce) {
        Synchronous settings = s.settings().synchronous();
        boolean quorum = settings.mode() == SynchronousMode.QUORUM;
        if (fit.isEmpty() && (settings.strict() || inForce.count() > 0 && CommitHold.applies(s))) {
            // Whoever was waited for last has everything, and may lead.
            return inForce.count() > 0 && mayAwaitAbsentStandbys(s)
                    ? inForce
                    : StandbyNames.nobody(quorum);
        }
        return quorum
                ? StandbyNames.any(settings.nodeCount(), fit)
                : StandbyNames.all(fit.subList(0, Math.min(settings.nodeCount(), fit.size())));
    }

    /** Not if an absent standby could return in a site that must not acknowledge commits. */
    private static boolean mayAwaitAbsentStandbys(Situation s) {
        return !new SyncSites(s.settings().synchronous(), s.me().placement()).excludesSites();
    }

    /** Who has all that was acknowledged before it was waited for. */
    private static Set<String> confirmed(Situation s, PostgresStatus status, StandbyNames wanted) {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        s.memory()
                .synchrony()
                .mark()
                .filter(mark -> mark.names().equals(wanted))
                .map(Synchrony.Mark::position)
                .ifPresent(
                        mark -> {
                            for (Standby standby : status.synchronous().streaming()) {
                                if (!mark.after(standby.reached())) {
                                    names.add(standby.name());
                                }
                            }
                        });
        names.retainAll(wanted.names());
        return names;
    }

    private static Optional<Move> await(Situation s, StandbyNames names, String unfit) {
        if (s.memory().synchrony().toldLately(names, s.now())) {
            return Optional.empty();
        }
        return Optional.of(
                tell(s, names, settingNames(names) + (unfit.isEmpty() ? "" : " (" + unfit + ")")));
    }

    private static String settingNames(StandbyNames names) {
        if (names.isNobody()) {
            return "blocking commits until a synchronous standby is available";
        }
        return names.equals(StandbyNames.OFF)
                ? "clearing synchronous_standby_names, so commits wait for no standby"
                : "setting synchronous_standby_names to '" + names.text() + "'";
    }

    private static Move awaitNewNames(Situation s) {
        return Move.say(s, "waiting for PostgreSQL to apply synchronous_standby_names")
                .lookAgainAfter(SOON);
    }

    private static Move tell(Situation s, StandbyNames names, String message) {
        return Move.say(s, message)
                .then(new Effect.AwaitStandbys(names))
                .remembering(
                        s.memory().withSynchrony(s.memory().synchrony().telling(names, s.now())))
                .lookAgainAfter(SOON);
    }

    private static String announced(SyncState before, SyncState after) {
        if (before.isEmpty()) {
            return "Enabled synchronous replication";
        }
        return "Synchronous standby status assigned to " + after.voters();
    }

    private static Move publish(Situation s, SyncState state, String message) {
        return writing(s, message).then(new Effect.PublishSync(state, s.cluster().syncVersion()));
    }

    private static Move writing(Situation s, String message) {
        return Move.say(s, message)
                .remembering(s.memory().withSynchrony(s.memory().synchrony().beginWrite()));
    }

    /**
     * A write without an answer may still be on its way. Only another one that is applied keeps it
     * from taking effect, and a store may take the same text for no write at all.
     */
    private static Move overtake(Situation s, SyncState published, String why) {
        SyncState nobody = SyncStep.onlyMe(s.me().name());
        SyncState other =
                published.equals(nobody) ? new SyncState(nobody.leader(), List.of(), 1) : nobody;
        return publish(s, other, "writing the /sync key again because " + why);
    }

    /**
     * A member that wrote itself into the key and never took writes writes back who may lead. Empty
     * if there is nothing to take back.
     */
    public static Optional<Move> beforeRelease(Situation s) {
        return takesBack(s)
                .map(
                        before ->
                                s.memory().synchrony().key().writing()
                                        ? Move.say(
                                                s,
                                                "waiting for the DCS to confirm the write of the /sync key")
                                        : publish(
                                                s,
                                                before,
                                                "restoring the previous /sync key so that other members can be promoted"));
    }

    /** What the key is to say again if this member lets the lease go. */
    static Optional<SyncState> takesBack(Situation s) {
        return s.memory()
                .synchrony()
                .before()
                .filter(before -> !before.equals(s.cluster().sync()))
                .filter(before -> isOn(s) && isOwnKey(s, before));
    }

    /** Whether the key is one that this member wrote in place of the given one. */
    private static boolean isOwnKey(Situation s, SyncState before) {
        SyncState key = s.cluster().sync();
        return key.equals(successorOf(s, before))
                || key.voters().isEmpty() && key.leader().equals(Optional.of(s.me().name()));
    }

    /**
     * A standby that is to stop asks first not to be waited for, so that no commit hangs; but not
     * for longer than two cycles. Empty if it may stop.
     */
    public static Optional<Move> leave(Situation s) {
        OptionalLong since = s.memory().synchrony().leavingSince();
        long patience = s.settings().loopWait().multipliedBy(2).toNanos();
        boolean awaited =
                s.view().isPresent()
                        && isGuarded(s)
                        && s.running()
                        && !s.primary()
                        && !s.unlocked()
                        && s.cluster().sync().isVoter(s.me().name());
        if (!awaited || since.isPresent() && s.now() - since.getAsLong() > patience) {
            return Optional.empty();
        }
        Synchrony leaving = s.memory().synchrony().leaving(OptionalLong.of(since.orElse(s.now())));
        return Optional.of(
                Move.say(s, "Waiting for primary to release us from synchronous standby")
                        .remembering(s.memory().withSynchrony(leaving))
                        .lookAgainAfter(LEAVING));
    }

    /**
     * What has to be done before this standby, which holds the lease, may take writes: nobody else
     * may lead until others have confirmed that they have everything. Empty if nothing.
     */
    public static Optional<Move> beforePromotion(Situation s) {
        if (!isOn(s)) {
            return Optional.empty();
        }
        if (s.memory().synchrony().key().writing()) {
            return Optional.of(
                    Move.say(s, "waiting for the DCS to confirm the write of the /sync key"));
        }
        Optional<SyncState> replaced = takesBack(s).or(() -> setInEffect(s));
        SyncState next = successorOf(s, replaced.orElse(SyncState.NONE));
        Situation replacing =
                s.withMemory(s.memory().withSynchrony(s.memory().synchrony().replacing(replaced)));
        if (s.cluster().sync().equals(next) && s.memory().terms().own().owesSyncWrite()) {
            // A new version of the key makes the final position of the last term void.
            return Optional.of(overtake(replacing, next, "a new term begins"));
        }
        if (!s.cluster().sync().equals(next) || !s.term().orElseThrow().sync().equals(next)) {
            return Optional.of(
                    publish(
                            replacing,
                            next,
                            "writing this member to the /sync key before the promotion"));
        }
        StandbyNames first = firstNames(s, next);
        SynchronousStandbys local =
                s.local()
                        .status()
                        .map(PostgresStatus::synchronous)
                        .orElse(SynchronousStandbys.NONE);
        if (!local.names().equals(first)) {
            return Optional.of(
                    s.memory().synchrony().toldLately(first, s.now())
                            ? awaitNewNames(s)
                            : tell(
                                    s,
                                    first,
                                    "resetting synchronous_standby_names before the promotion"));
        }
        // In strict mode, the very first commit must wait, however long the checkpointer is busy.
        return !s.settings().synchronous().strict() || local.enforced()
                ? Optional.empty()
                : Optional.of(
                        Move.say(
                                        s,
                                        "waiting for the checkpointer to apply synchronous_standby_names before the promotion")
                                .lookAgainAfter(CHECKPOINTER_POLL));
    }

    /**
     * A promotion can take minutes. A standby that returns meanwhile gets the first commits too.
     */
    public static Optional<Move> duringPromotion(Situation s) {
        boolean waitsForNoStandby =
                s.local()
                        .status()
                        .filter(status -> status.synchronous().names().equals(StandbyNames.OFF))
                        .isPresent();
        if (!isOn(s) || !waitsForNoStandby) {
            return Optional.empty();
        }
        StandbyNames first = firstNames(s, s.cluster().sync());
        return first.equals(StandbyNames.OFF) ? Optional.empty() : await(s, first, "");
    }

    /** Empty if the DCS and the term disagree: then neither may be restored on its own. */
    private static Optional<SyncState> setInEffect(Situation s) {
        List<SyncState> sets = s.recorded().syncSets();
        return sets.size() > 1
                ? Optional.empty()
                : Optional.of(sets.isEmpty() ? SyncState.NONE : sets.get(0));
    }

    private static SyncState successorOf(Situation s, SyncState replaced) {
        return SyncStep.successor(s.me().name(), replaced, s.settings().synchronous().strict());
    }

    private static StandbyNames firstNames(Situation s, SyncState set) {
        Synchronous settings = s.settings().synchronous();
        boolean quorum = settings.mode() == SynchronousMode.QUORUM;
        List<String> standbys =
                settings.strict()
                        ? set.voters()
                        : CommitHold.expected(s).stream().map(Member::name).toList();
        if (standbys.isEmpty() && !settings.strict()) {
            return StandbyNames.OFF;
        }
        if (standbys.isEmpty() || !mayAwaitAbsentStandbys(s)) {
            return StandbyNames.nobody(quorum);
        }
        if (!settings.strict()) {
            // The first standby that connects ends the hold, without the daemon or the DCS.
            return StandbyNames.oneOf(standbys, quorum);
        }
        return quorum
                ? StandbyNames.any(standbys.size() - set.quorum(), standbys)
                : StandbyNames.all(standbys);
    }
}
