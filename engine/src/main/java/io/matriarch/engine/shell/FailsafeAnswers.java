package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.state.Consent;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Whether leaders that lost the store may go on, by the word of this member. It binds the member
 * before it is given, and its next daemon too. Lives on the decision lane.
 */
final class FailsafeAnswers {
    private static final int REFUSED = 500;

    private final Scheduler scheduler;
    private final PostgresPort postgres;
    private final Configuration configuration;
    private final LeaseKeeper leases;
    private final Executor.Member member;
    private final Supplier<Optional<Situation>> situation;
    private final Consumer<Map<String, Lsn>> slots;

    /**
     * @param situation empty before the first look at PostgreSQL
     * @param slots hears how far the leader's are
     */
    FailsafeAnswers(
            Scheduler scheduler,
            PostgresPort postgres,
            Configuration configuration,
            LeaseKeeper leases,
            Executor.Member member,
            Supplier<Optional<Situation>> situation,
            Consumer<Map<String, Lsn>> slots) {
        this.scheduler = scheduler;
        this.postgres = postgres;
        this.configuration = configuration;
        this.leases = leases;
        this.member = member;
        this.situation = situation;
        this.slots = slots;
    }

    void answer(FailsafeQuestion question, Consumer<Reply> to) {
        if (!configuration.settings().failsafeMode()) {
            to.accept(new Reply(502, "failsafe_mode is off"));
            return;
        }
        Optional<String> objection = objection(question.leader());
        if (objection.isPresent()) {
            to.accept(new Reply(REFUSED, objection.get()));
            return;
        }
        Duration binds = Consent.binds(configuration.settings().ttl());
        Agreement agreement = new Agreement(question.leader(), scheduler.nanos() + binds.toNanos());
        member.remember(member.memory().withAgreement(Optional.of(agreement)));
        slots.accept(question.slots());
        postgres.noteAgreement(
                agreement,
                noted ->
                        to.accept(
                                noted
                                        ? new Reply(200, "Accepted")
                                        : new Reply(
                                                REFUSED, "Could not save the acknowledgement")));
    }

    /** While a lease is asked for the answer is no: it might come true after a yes. */
    private Optional<String> objection(String leader) {
        if (leases.leadsOrMayLead()) {
            return Optional.of("Running as a leader");
        }
        Optional<Situation> seen = situation.get();
        return seen.isPresent()
                ? Failsafe.objection(seen.get(), leader)
                : Optional.of("The state of PostgreSQL has not been checked yet");
    }
}
