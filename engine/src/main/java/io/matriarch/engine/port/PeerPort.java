package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks other members. */
public interface PeerPort {
    /**
     * Asks a member about itself ({@code GET /patroni}).
     *
     * @param budget connect and read together
     * @param to receives the answer on the decision lane, empty when the member did not answer or
     *     has no address at which it could
     */
    void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to);

    /**
     * Asks a member whether this leader may go on without the store ({@code POST /failsafe}).
     *
     * @param apiUrl where it is asked
     * @param budget connect and read together
     * @param to receives the answer on the decision lane, also if there is none
     */
    void plead(String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to);

    /**
     * Asks a standby to fetch the WAL of this crashed leader ({@code POST /handover}).
     *
     * @param budget for the whole transfer
     * @param to receives the outcome on the decision lane: empty if the standby has the WAL, and
     *     otherwise the reason
     */
    void offerWal(Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to);

    /**
     * What a member says to a leader in failsafe mode.
     *
     * @param agreed it takes no lease for a while
     * @param objection else why not, to be put after its name
     * @param position how far it has received the leader's WAL, if it tells
     * @param identified the acknowledgement names the cluster and the member that were asked
     */
    record Word(boolean agreed, String objection, Optional<Lsn> position, boolean identified) {
        /** Silence is no agreement. */
        public static final Word NONE = refusal("does not respond");

        public static Word refusal(String objection) {
            return new Word(false, objection, Optional.empty(), false);
        }
    }
}
