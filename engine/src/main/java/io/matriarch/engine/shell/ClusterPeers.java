package io.matriarch.engine.shell;

import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the responses that come from another cluster or another member than the one that was asked.
 * Addresses get reused, and a copy of a data directory knows the addresses of its original. Lives
 * on the decision lane.
 */
final class ClusterPeers implements PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPeers.class);

    private final PeerPort port;
    private final Scope scope;
    private final Predicate<String> isAddress;
    private final Map<String, String> logged = new HashMap<>();

    /** What responded in place of a member at its address in the failsafe key. */
    private final Map<Member, String> strangers = new HashMap<>();

    /**
     * @param isAddress whether a name only stands for an address in the configuration
     */
    ClusterPeers(PeerPort port, Scope scope, Predicate<String> isAddress) {
        this.port = port;
        this.scope = scope;
        this.isAddress = isAddress;
    }

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        port.probe(
                member, budget, response -> to.accept(response.filter(it -> counts(member, it))));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        port.offerWal(standby, offer, budget, to);
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        Member member =
                Member.at(question.member().orElseThrow(), Optional.empty(), Optional.of(apiUrl));
        port.plead(
                apiUrl,
                question.inCluster(scope.path()),
                budget,
                word -> {
                    if (word.agreed() && !word.identified()) {
                        identify(member, budget.dividedBy(2), word, to);
                    } else {
                        to.accept(word);
                    }
                });
    }

    /**
     * Patroni acknowledges without naming itself, so its status must show who it is. That status
     * needs a query and can be late, which must not stop the primary. The last one then counts.
     */
    private void identify(Member member, Duration budget, Word acknowledgement, Consumer<Word> to) {
        port.probe(
                member,
                budget,
                response -> {
                    response.ifPresent(
                            status ->
                                    strangers.compute(
                                            member,
                                            (any, last) ->
                                                    mismatch(member.name(), status).orElse(null)));
                    to.accept(
                            Optional.ofNullable(strangers.get(member))
                                    .map(
                                            other ->
                                                    Word.refusal(
                                                            "has an address that belongs to "
                                                                    + other))
                                    .orElse(acknowledgement));
                });
    }

    private boolean counts(Member member, PeerStatus status) {
        Optional<String> mismatch = mismatch(member.name(), status);
        if (mismatch.isEmpty()) {
            logged.remove(member.name());
        } else if (!mismatch.get().equals(logged.put(member.name(), mismatch.get()))) {
            LOG.warn(
                    "ignoring the response from {}, the address of member \"{}\", because it comes from {}",
                    member.apiUrl().orElse(""),
                    member.name(),
                    mismatch.get());
        }
        return mismatch.isEmpty();
    }

    /** A field that the response lacks is no mismatch. */
    private Optional<String> mismatch(String expected, PeerStatus status) {
        Optional<String> cluster =
                status.election()
                        .flatMap(ElectionReport::path)
                        .filter(path -> !path.equals(scope.path()))
                        .or(
                                () ->
                                        status.sender()
                                                .scope()
                                                .filter(name -> !name.equals(scope.name())));
        Optional<String> member =
                status.sender()
                        .name()
                        .filter(name -> !name.equals(expected) && !isAddress.test(expected));
        return cluster.map("cluster \"%s\""::formatted)
                .or(() -> member.map("member \"%s\""::formatted));
    }
}
