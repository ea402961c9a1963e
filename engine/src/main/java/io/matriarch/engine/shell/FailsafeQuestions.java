package io.matriarch.engine.shell;

import io.matriarch.engine.decide.lease.Acknowledgements;
import io.matriarch.engine.decide.lease.LeaseEvent;
import io.matriarch.engine.decide.lease.LeaseStatus;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.spi.Lease;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the others whether this leader may go on without the store: first shortly before its lease
 * is no longer proven, then again and again until the store proves it. Whoever does not answer in
 * time is asked again, so that one slow answer ends nothing. Lives on the decision lane.
 */
final class FailsafeQuestions {
    private static final Logger LOG = LoggerFactory.getLogger(HaMember.class);

    /** What the leader knows of itself. */
    interface Leader {
        LeaseStatus status();

        void send(LeaseEvent event);

        /** It takes writes that would have to end with the lease, and decides. */
        boolean needsOthers();

        FailsafeQuestion question();

        /** How far a member has received what this leader writes. */
        void told(String member, Lsn position);
    }

    private record Request(long sentAt, Duration reliance) {}

    private final Scheduler scheduler;
    private final PeerPort peers;
    private final FailsafeKey key;
    private final Leader leader;

    private final Set<String> asked = new HashSet<>();

    /** With their URLs: a round began while their answer to the last one was still waited for. */
    private final Map<String, String> passedOver = new HashMap<>();

    /** The last request that each member has acknowledged. */
    private final Map<String, Request> agreed = new HashMap<>();

    private final Map<String, String> objections = new TreeMap<>();

    /** The first question to which not all have said yes yet. */
    private OptionalLong since = OptionalLong.empty();

    private long agreedLast;

    /** When a former leader began to ask whether it may lead again. */
    private OptionalLong again = OptionalLong.empty();

    private Optional<Long> proven = Optional.empty();
    private String told = "";
    private Scheduler.Cancellable next = () -> {};

    FailsafeQuestions(Scheduler scheduler, PeerPort peers, FailsafeKey key, Leader leader) {
        this.scheduler = scheduler;
        this.peers = peers;
        this.key = key;
        this.leader = leader;
        this.agreedLast = scheduler.nanos();
    }

    /** There is another date by which writes have to end. */
    void prepare() {
        next.cancel();
        Optional<Long> proof = leader.status().lease().map(Lease::validUntil);
        if (!proof.equals(proven)) {
            // The store answers: what was said before is past.
            proven = proof;
            since = OptionalLong.empty();
            objections.clear();
            told = "";
        }
        // Whatever the key says now: it may be read before the next proof, or in place of it.
        if (proof.isPresent()) {
            long left = leader.status().askMembersAt() - scheduler.nanos();
            next = scheduler.after(Duration.ofNanos(Math.max(left, pace().toNanos())), this::ask);
        }
    }

    /** A tenth of what an agreement lasts: a member may miss several questions. */
    private Duration pace() {
        return reliance().dividedBy(10);
    }

    private Duration reliance() {
        return Acknowledgements.reliance(leader.status().effectiveTtl());
    }

    /** Asks now, and goes on until the store proves the lease or it is lost. */
    void ask() {
        next.cancel();
        Optional<Map<String, String>> others = key.others();
        if (others.isEmpty() || !leader.status().isExtendable()) {
            return;
        }
        again = OptionalLong.empty();
        next = scheduler.after(pace(), this::ask);
        if (leader.needsOthers()) {
            since = OptionalLong.of(since.orElse(scheduler.nanos()));
            ask(others.get());
        }
    }

    /** Once, for a leader whose lease has run out: what was agreed to before does not count. */
    void askAgain() {
        Optional<Map<String, String>> others = key.others();
        if (others.isPresent() && key.isRead() && again.isEmpty()) {
            long now = scheduler.nanos();
            again = OptionalLong.of(now);
            scheduler.after(
                    pace(),
                    () -> {
                        if (again.equals(OptionalLong.of(now))) {
                            again = OptionalLong.empty();
                        }
                    });
            ask(others.get());
        }
    }

    private void ask(Map<String, String> others) {
        long now = scheduler.nanos();
        objections.keySet().retainAll(others.keySet());
        others.forEach(this::askMember);
        count(now);
    }

    private void askMember(String name, String url) {
        if (asked.add(name)) {
            FailsafeQuestion question = leader.question().forMember(name);
            Request request = new Request(scheduler.nanos(), question.reliance().orElseThrow());
            peers.plead(url, question, pace(), word -> answered(name, request, word));
        } else {
            passedOver.put(name, url);
        }
    }

    private void answered(String name, Request request, PeerPort.Word word) {
        asked.remove(name);
        String url = passedOver.remove(name);
        if (url != null && !word.agreed() && since.isPresent() && leader.status().isExtendable()) {
            askMember(name, url);
        }
        if (word.agreed()) {
            agreedLast = scheduler.nanos();
            agreed.put(name, request);
            objections.remove(name);
            key.heard(name);
            word.position().ifPresent(position -> leader.told(name, position));
        } else {
            objections.put(name, name + " " + word.objection());
        }
        count(scheduler.nanos());
    }

    /** Whoever leads alone needs nobody's word. */
    private void count(long now) {
        Optional<Map<String, String>> named = key.others();
        if (named.isEmpty()) {
            return;
        }
        Set<String> others = named.get().keySet();
        List<Request> acknowledged =
                others.stream().filter(agreed::containsKey).map(agreed::get).toList();
        boolean complete = acknowledged.size() == others.size();
        long oldestSentAt = acknowledged.stream().mapToLong(Request::sentAt).min().orElse(now);
        OptionalLong oldest = complete ? OptionalLong.of(oldestSentAt) : OptionalLong.empty();
        Duration lasts =
                acknowledged.stream()
                        .map(Request::reliance)
                        .min(Comparator.naturalOrder())
                        .orElse(reliance());
        if (complete && since.isPresent() && oldest.getAsLong() - since.getAsLong() >= 0) {
            since = OptionalLong.empty();
        }
        if (again.isPresent()) {
            if (complete && oldest.getAsLong() - again.getAsLong() >= 0) {
                again = OptionalLong.empty();
                Acknowledgements all =
                        new Acknowledgements(
                                OptionalLong.empty(), oldest, lasts, "", OptionalLong.of(now));
                leader.send(new LeaseEvent.Reinstated(leader.question().leader(), all));
            }
            return;
        }
        if (leader.status().isExtendable()) {
            String objection = String.join(", ", objections.values());
            OptionalLong alone =
                    since.isPresent()
                            ? OptionalLong.of(Math.max(since.getAsLong(), agreedLast))
                            : since;
            OptionalLong heard =
                    agreed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(agreedLast);
            leader.send(
                    new LeaseEvent.Acknowledged(
                            new Acknowledgements(alone, oldest, lasts, objection, heard)));
            tell(objection);
        }
    }

    private void tell(String objection) {
        if (!objection.equals(told)) {
            told = objection;
            if (objection.isEmpty()) {
                LOG.info("all members acknowledge this leader again in failsafe mode");
            } else {
                LOG.warn(
                        "DCS is not accessible, and {}; writes will stop in {} s unless"
                                + " all members acknowledge this leader",
                        objection,
                        Math.max(0, leader.status().stopAt() - scheduler.nanos()) / 1_000_000_000L);
            }
        }
    }
}
