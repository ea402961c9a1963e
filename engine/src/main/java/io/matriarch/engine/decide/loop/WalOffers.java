package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.state.CrashMemory.Offered;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import java.util.Optional;

/**
 * The successor's part of a {@link CrashHandover}. It fetches WAL only from the member that holds
 * the leader key, and responds when that is done.
 */
final class WalOffers {
    // spotless:off
    static final Rule FETCH =
        rule(829, "The crashed leader has asked this standby to fetch its last WAL: fetch it",
            WalOffers::isOfferOfLeader, WalOffers::fetch).unlessInMaintenance();
    // spotless:on

    private WalOffers() {}

    static Step receive(Memory memory, Event.WalOffered e) {
        if (memory.crash().offered().isPresent()) {
            return Step.of(memory, new Effect.Respond(e.id(), 503, "it is already fetching WAL"));
        }
        return Step.of(
                with(memory, Optional.of(new Offered(e.id(), e.offer(), false))),
                new Effect.DecideAgain());
    }

    /** The leader cannot wait, so an offer that the next cycle does not accept is refused. */
    static Step refuseUnlessStarted(Memory memory) {
        return memory.crash().offered().filter(it -> !it.started()).isPresent()
                ? respond(memory, 503, "it is busy, or is not a running standby of this leader")
                : Step.of(memory);
    }

    static Step fetched(Memory memory, ActionResult result) {
        return respond(memory, result.succeeded() ? 200 : 503, "the fetch " + result.describe());
    }

    private static boolean isOfferOfLeader(Situation s) {
        return !s.primary()
                && s.memory()
                        .crash()
                        .offered()
                        .filter(it -> s.cluster().isLeader(it.offer().leader()))
                        .isPresent();
    }

    private static Move fetch(Situation s) {
        Offered offered = s.memory().crash().offered().orElseThrow();
        PostgresAction fetch =
                new PostgresAction.FetchOfferedWal(
                        s.member(offered.offer().leader()), offered.offer().end());
        Offered started = new Offered(offered.id(), offered.offer(), true);
        return say(s, fetch.title())
                .start(fetch)
                .remembering(with(s.memory(), Optional.of(started)));
    }

    private static Step respond(Memory memory, int status, String body) {
        long id = memory.crash().offered().orElseThrow().id();
        return Step.of(with(memory, Optional.empty()), new Effect.Respond(id, status, body));
    }

    private static Memory with(Memory memory, Optional<Offered> offered) {
        return memory.withCrash(it -> it.withOffered(offered));
    }
}
