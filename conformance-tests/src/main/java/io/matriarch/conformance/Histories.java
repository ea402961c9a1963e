package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.history.Action;
import io.matriarch.conformance.history.Campaign;
import io.matriarch.conformance.history.Failure;
import io.matriarch.conformance.history.HistoryCheck;
import io.matriarch.conformance.history.Reply;
import io.matriarch.conformance.property.RandomPlans;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.DcsTraits;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The histories that were played on the store under test, and what they showed. */
final class Histories {
    private static final Logger LOG = LoggerFactory.getLogger(Histories.class);

    private static final int SHRINKING_SECONDS = 60;

    private final LongFunction<String> replay;
    private final Set<Action> faults;
    private final Campaign.Result result;

    private Histories(LongFunction<String> replay, Set<Action> faults, Campaign.Result result) {
        this.replay = replay;
        this.faults = faults;
        this.result = result;
    }

    /**
     * @param replay gives the command that plays the history of a seed again
     * @param together histories without faults of the servers that run side by side
     */
    static Histories play(
            LongFunction<String> replay, Bench bench, int count, int together, Duration ttl) {
        long seed =
                Long.getLong(
                        "conformance.seed",
                        ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE));
        Campaign.Size size =
                new Campaign.Size(
                        seed,
                        Integer.getInteger("conformance.histories", count),
                        Integer.getInteger("conformance.together", together),
                        Duration.ofSeconds(
                                Integer.getInteger("conformance.shrinking", SHRINKING_SECONDS)));
        LOG.info("{} histories from seed {}", size.count(), seed);
        Set<Action> faults = RealWorld.faults(bench.control());
        try (RandomPlans plans = new RandomPlans(faults)) {
            Campaign.Result result =
                    Campaign.run(size, plans, () -> new RealWorld(bench.another(ttl)));
            return new Histories(replay, faults, result);
        }
    }

    long seed() {
        return result.size().seed();
    }

    /** Whether any of them came to its end. */
    boolean isJudged() {
        return result.judged() > 0;
    }

    DcsTraits traits() {
        return result.traits();
    }

    /** Demands nothing where the declared weakness makes it pointless, and says so. */
    Histories unlessLeasesMayEndEarly(String consequence) {
        if (traits().mayEndEarly()) {
            throw new NotKept("declared: leases may end early; " + consequence);
        }
        return this;
    }

    void assertSound(HistoryCheck check) {
        if (result.failures().containsKey(check)) {
            fail(message(result.failures().get(check)));
        }
        assumeTrue(
                isJudged(),
                "not tested: in every history a client threw an exception on open or close, see"
                        + " O1");
    }

    /**
     * The same for what faults bring to light: without any of links or servers, that nothing was
     * found is no pass. What was found all the same is a failure.
     */
    void assertSoundUnderFaults(HistoryCheck check) {
        assertSound(check);
        assumeTrue(
                !faults.isEmpty(),
                "not tested: the StoreControl offers none of LINK, STOP and FREEZE");
    }

    private String message(Failure failure) {
        return String.format(
                "%s is violated in the history of seed %d: %s%n%n"
                        + "steps, %d of %d left after %d shrinking attempts"
                        + " (+N is a delay of N twentieths of the ttl):%n%s%n%n"
                        + "calls around the violation, in ms since the start of the history:"
                        + "%n%s%n%nreplay: %s",
                failure.check().rule(),
                failure.seed(),
                failure.found().sentence(),
                failure.steps().size(),
                failure.original(),
                failure.tries(),
                failure.steps().stream().map(s -> "  " + s).collect(Collectors.joining("\n")),
                failure.excerpt(),
                replay.apply(failure.seed()));
    }

    @Override
    public String toString() {
        int played = result.size().count();
        return String.format(
                "%d, %swith %s, under %s",
                played,
                result.judged() < played
                        ? "of which "
                                + result.judged()
                                + " could be checked (a client threw on open or close), "
                        : "",
                result.calls().isEmpty()
                        ? "no calls"
                        : Arrays.stream(Reply.Result.values())
                                .filter(result.calls()::containsKey)
                                .map(ending -> result.calls().get(ending) + " calls " + ending)
                                .collect(Collectors.joining(", ")),
                faults.isEmpty()
                        ? "no faults"
                        : faults.stream()
                                .sorted()
                                .map(Enum::name)
                                .collect(Collectors.joining(", ")));
    }
}
