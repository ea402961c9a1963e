package io.matriarch.engine.decide.explain;

import io.matriarch.engine.decide.rules.CrashChoice;
import io.matriarch.engine.decide.rules.CrashChoices;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Explanation.Crash;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Sizes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What a crash of the primary would cost now, and how much WAL a successor must replay first. */
final class CrashOutlook {
    /** Only for the text. The real rate depends on the disk and on the kind of writes. */
    private static final long TYPICAL_REPLAY_RATE = 150L << 20;

    private CrashOutlook() {}

    /** Empty except on a leader that runs the primary and reaches the DCS. */
    static Optional<Crash> of(Situation s) {
        return s.local()
                .recovery()
                .filter(any -> s.view().isPresent() && s.leading() && s.primary())
                .filter(any -> !s.settings().pause())
                .map(facts -> crash(s, facts.walBytes()));
    }

    /** A sentence, with its leading full stop, if one of the successors has much WAL to replay. */
    static String backlog(Situation s, List<String> successors) {
        return successors.stream()
                .max(Comparator.comparingLong(name -> unreplayed(s, name)))
                .filter(name -> unreplayed(s, name) >= TYPICAL_REPLAY_RATE)
                .map(
                        name ->
                                ". %s must first replay %s"
                                        .formatted(name, replay(unreplayed(s, name))))
                .orElse("");
    }

    private static long unreplayed(Situation s, String name) {
        if (name.equals(s.me().name())) {
            return s.myPosition().minus(s.myReplayed());
        }
        Optional<PeerStatus> status =
                Optional.ofNullable(s.peers().get(name)).flatMap(PeerAnswer::status);
        return status.map(it -> it.lsn().minus(it.replayed())).orElse(0L);
    }

    private static Crash crash(Situation s, long walBytes) {
        String start = "If PostgreSQL crashed on " + s.me().name() + " now, ";
        String recovery = "it would recover in place, and replay " + replay(walBytes);
        if (s.settings().primaryStartTimeout().isZero()) {
            recovery +=
                    s.settings().crashHandover()
                            ? ". With crash_handover, primary_start_timeout: 0 causes no immediate failover"
                            : ". A crash of the postmaster would cause a failover instead, because primary_start_timeout is 0";
        }
        CrashChoice choice = CrashChoices.of(s);
        if (choice instanceof CrashChoice.HandOver to && s.settings().crashHandover()) {
            return new Crash(
                    walBytes,
                    Optional.of(to.successor()),
                    start
                            + to.successor()
                            + " would get all its WAL and take over, without data loss. Crash recovery would replay "
                            + replay(walBytes)
                            + condition(s, to));
        }
        return new Crash(
                walBytes, Optional.empty(), start + recovery + remark(s, choice, walBytes));
    }

    private static String remark(Situation s, CrashChoice choice, long walBytes) {
        if (choice instanceof CrashChoice.HandOver to) {
            return ". With crash_handover, %s would take over instead, without data loss; to turn that on, run: matriarchctl edit-config %s -s crash_handover=true"
                            .formatted(to.successor(), s.me().scope())
                    + condition(s, to);
        }
        return choice instanceof CrashChoice.Recover recover
                        && s.settings().crashHandover()
                        && walBytes >= TYPICAL_REPLAY_RATE
                ? ". It would not hand over, because " + recover.reason()
                : "";
    }

    private static String condition(Situation s, CrashChoice.HandOver to) {
        return s.me().walTransferObstacle()
                .map(
                        why ->
                                ". The handover works only while %s lacks no WAL, which %s cannot send because %s"
                                        .formatted(to.successor(), s.me().name(), why))
                .orElse("");
    }

    private static String replay(long bytes) {
        String size = Sizes.text(bytes) + " of WAL";
        return bytes < TYPICAL_REPLAY_RATE
                ? size
                : "%s (about %d s at a typical 150 MB/s)"
                        .formatted(size, Math.round((double) bytes / TYPICAL_REPLAY_RATE));
    }
}
