package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.ServerState;
import java.util.Optional;

/**
 * The virtual IP address leaves a suspended primary, so its clients get no error from a kill. Such
 * a primary is suspended only if its lease is late although its standbys respond to it.
 */
public final class VirtualIpSuspension {
    private VirtualIpSuspension() {}

    static boolean mayGiveUpAddress(Situation s) {
        return !s.me().hasVirtualIp()
                || Suspensions.isMajority(s, other -> respondedDespiteLease(s, other));
    }

    /** A renewal is due after at most a third of the lease, and takes a moment. */
    private static Optional<Long> lateAt(Situation s) {
        return s.lease().renewedAt().map(at -> at + s.lease().effectiveTtl().toNanos() * 2 / 5);
    }

    private static Optional<ServerAnswer> answerSinceLate(Situation s, Member other) {
        return Optional.ofNullable(s.servers().get(other.name()))
                .filter(answer -> lateAt(s).filter(at -> answer.askedAt() - at >= 0).isPresent());
    }

    private static boolean respondedDespiteLease(Situation s, Member other) {
        return answerSinceLate(s, other)
                .flatMap(ServerAnswer::state)
                .equals(Optional.of(ServerState.STANDBY));
    }

    /** The requests that show, before the fencing deadline, whether the address may be given up. */
    public static Optional<Effect> askStandbys(Situation s) {
        if (lateAt(s).filter(at -> s.now() - at >= 0).isEmpty()
                || !Suspensions.isPreventedByAddress(s)) {
            return Optional.empty();
        }
        long due = s.now() - Candidacy.LEADERLESS.toNanos();
        return Suspensions.probeServers(
                s,
                other ->
                        !respondedDespiteLease(s, other)
                                && answerSinceLate(s, other)
                                        .filter(
                                                it ->
                                                        it.state().isEmpty()
                                                                || it.askedAt() - due >= 0)
                                        .isEmpty());
    }
}
