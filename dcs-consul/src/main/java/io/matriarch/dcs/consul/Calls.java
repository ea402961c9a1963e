package io.matriarch.dcs.consul;

import io.matriarch.backend.Attempts;
import io.matriarch.backend.Backoff;
import io.matriarch.backend.Doubt;
import io.matriarch.backend.LateResponse;
import io.matriarch.backend.Lifetime;
import io.matriarch.backend.ResponseTimes;
import io.matriarch.backend.UpdateWait;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes requests to the agent, each within one deadline that is spent over several attempts: an
 * agent that does not answer on one connection may do so on another. An attempt lasts at least
 * twice as long as the last response took, and a late response to an earlier attempt counts.
 *
 * <p>Servers that have just come back hold a request until they have a leader, and look for one
 * only a few times a second. Who leads they tell at once; so after Consul was away that is asked,
 * at short intervals, and the request follows when somebody does. Safe for any thread.
 */
final class Calls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);
    private static final Duration SMALLEST_SHARE = Duration.ofSeconds(1);

    /** Not for ever: only a request that fails makes an agent leave a server that is cut off. */
    static final Duration ELECTION = Duration.ofSeconds(10);

    private static final Ask WHO_LEADS = Ask.get("/v1/status/leader");

    /** What may be done about a change whose reply was lost. */
    enum Repeat {
        /** Repeat it; if no reply comes at all, the outcome is unknown. */
        HARMLESS,
        /** Leave it to the caller. */
        NEVER
    }

    private final Agent agent;
    private final Optional<String> datacenter;
    private final Lifetime lifetime = new Lifetime("Consul");
    private final ResponseTimes responseTimes = new ResponseTimes();
    private volatile Duration share = SMALLEST_SHARE;

    /** Until when requests wait for a leader here, after Consul was away. */
    private volatile Optional<Deadline> election = Optional.empty();

    /**
     * @param datacenter empty means the agent's
     */
    Calls(Agent agent, Optional<String> datacenter) {
        this.agent = agent;
        this.datacenter = datacenter;
    }

    /** The time of one attempt is a third of the budget of an operation, as with the peer. */
    void timing(Duration retryTimeout) {
        Duration third = retryTimeout.dividedBy(3);
        share = third.compareTo(SMALLEST_SHARE) > 0 ? third : SMALLEST_SHARE;
    }

    /** How long a response may take while Consul is as slow as it was in the last read. */
    Duration readTimeout() {
        return Duration.ofNanos(responseTimes.timeoutNanos(false));
    }

    /** A request to the data center of the keys. */
    Answer call(String what, Repeat repeat, Ask ask, Deadline deadline) {
        return new Call(what, repeat, there(ask), deadline).run();
    }

    private Ask there(Ask ask) {
        return datacenter.map(name -> ask.with("dc", name)).orElse(ask);
    }

    /** A request about the agent itself. */
    Answer callAgent(String what, Ask ask, Deadline deadline) {
        return new Call(what, Repeat.HARMLESS, ask, deadline).run();
    }

    /** Runs the write that follows a renewal, and waits for it as {@link UpdateWait} says. */
    void writeUpdate(Runnable write, Deadline deadline) {
        UpdateWait.await(agent.inBackground(write), responseTimes.timeoutNanos(true), deadline);
    }

    /** Waits, but not beyond the deadline or {@link #close}. */
    void pause(long nanos, Deadline deadline) {
        lifetime.pause(nanos, deadline);
    }

    /**
     * @param why in Consul's words
     * @param doubtful whether an earlier attempt may have taken effect
     */
    static DcsException forbidden(String what, String why, boolean doubtful) {
        String message =
                "could not "
                        + what
                        + ": access denied by Consul ("
                        + why
                        + "); check consul.token and its ACL policy";
        return Doubt.told(doubtful, new DcsException.Misconfigured(message));
    }

    @Override
    public void close() {
        lifetime.end();
        agent.close();
    }

    /** One call with all its attempts. Used by one thread. */
    private final class Call extends Attempts<Answer> {
        private final String what;
        private final Repeat repeat;
        private final Ask ask;
        private final Backoff backoff = new Backoff();
        private final LateResponse<Answer> late;
        private final LateResponse<Answer> lateLeader;
        private String last = "timed out before the request could be sent";

        /** Whether the last attempt found nobody whom it could have burdened. */
        private boolean away;

        Call(String what, Repeat repeat, Ask ask, Deadline deadline) {
            super(lifetime, deadline);
            this.what = what;
            this.repeat = repeat;
            this.ask = ask;
            this.late = new LateResponse<>(deadline, this::measured);
            this.lateLeader = new LateResponse<>(deadline, nanos -> {});
        }

        /** The agent responds to other requests without asking the servers. */
        private void measured(long nanos) {
            if (ask.needsLeader()) {
                responseTimes.record(ask.commits(), nanos);
            }
        }

        private Deadline timeout() {
            long nanos = Math.max(share.toNanos(), responseTimes.timeoutNanos(ask.commits()));
            return deadline.atMost(Duration.ofNanos(nanos));
        }

        @Override
        protected Optional<Answer> attempt() {
            long begunAt = System.nanoTime();
            Optional<Answer> answer = send();
            if (answer.isEmpty()) {
                if (doubt.isRaised() && repeat == Repeat.NEVER) {
                    throw unanswered();
                }
                // An attempt that took long was a pause itself.
                long taken = System.nanoTime() - begunAt;
                pause((away ? backoff.whileAway() : backoff.next()) - taken);
            }
            return answer;
        }

        private Optional<Answer> send() {
            boolean sent = false;
            try {
                away = awaitsLeader();
                if (away || timeIsUp()) {
                    return Optional.empty();
                }
                sent = true;
                Answer answer = agent.send(ask, timeout(), deadline, late);
                if (answer.forbidden()) {
                    throw forbidden(what, answer.toString(), doubt.isRaised());
                }
                if (!answer.busy() || answer.aboutASession() || answer.lacksACheck()) {
                    return Optional.of(answer.doubtful(doubt.isRaised()));
                }
                if (answer.withoutPath() && datacenter.isPresent()) {
                    mustBeKnown(datacenter.get());
                }
                failed(answer.toString(), !answer.surelyWithoutEffect());
                away = answer.withoutServers() || answer.withoutLeader();
                if (answer.withoutServers()) {
                    expectElection();
                }
            } catch (Unanswered e) {
                boolean arrived = sent && e.kind().mayHaveArrived();
                failed(e.getMessage(), arrived);
                away = !arrived;
                if (!e.silence()) {
                    expectElection();
                }
                if (e.kind().badTls()) {
                    throw new DcsException.Misconfigured(
                            e.getMessage()
                                    + "; check scheme, cacert, cert and key, and the agent's"
                                    + " certificate",
                            e);
                }
            }
            return Optional.empty();
        }

        private void expectElection() {
            election = Optional.of(Deadline.after(deadline.ticker(), ELECTION));
        }

        /** Only a clear word holds the request back. */
        private boolean awaitsLeader() throws Unanswered {
            if (!ask.needsLeader() || election.filter(end -> !end.passed()).isEmpty()) {
                return false;
            }
            Answer leader = agent.send(there(WHO_LEADS), timeout(), deadline, lateLeader);
            if (leader.withoutServers()) {
                expectElection();
                last = leader.toString();
                return true;
            }
            if (leader.ok() && leader.text().strip().equals("\"\"")) {
                last = "the Consul servers have no leader";
                return true;
            }
            election = Optional.empty();
            return false;
        }

        /**
         * Consul has the same words for a data center that it does not reach at the moment, but
         * that one it lists.
         */
        private void mustBeKnown(String name) throws Unanswered {
            Answer all = agent.send(Ask.get("/v1/catalog/datacenters"), timeout());
            if (all.ok() && all.text().contains("\"") && !all.text().contains('"' + name + '"')) {
                throw new DcsException.Misconfigured(
                        "Consul data center \""
                                + name
                                + "\" does not exist, the known data centers are "
                                + all.text().strip().replaceAll("\\s+", " ")
                                + "; correct consul.dc");
            }
        }

        private void failed(String why, boolean mayHaveEffect) {
            LOG.debug("could not {}: {}", what, why);
            last = why;
            doubt.raiseIf(mayHaveEffect && !ask.reads());
        }

        @Override
        protected DcsException unanswered() {
            return new DcsException.NotApplied("could not " + what + ": " + last);
        }
    }
}
