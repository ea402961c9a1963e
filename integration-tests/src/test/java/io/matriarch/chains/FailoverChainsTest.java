package io.matriarch.chains;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs chains on up to three clusters at a time. {@code dev/docs/testing.md} has the properties.
 */
@Tag("real")
@Tag("long")
class FailoverChainsTest {
    /** So many random chains have a handover and a rewind, unless the events have no effect. */
    private static final int ENOUGH_CHAINS = 20;

    private final List<ChainQueue> queues = new ArrayList<>();

    @TestFactory
    List<DynamicTest> randomChains() throws Exception {
        Software software = Software.selected();
        Map<Mode, ChainQueue> byMode = new EnumMap<>(Mode.class);
        List<ChainQueue.Summary> passed = new ArrayList<>();
        List<DynamicTest> tests = new ArrayList<>();
        for (Chain chain : selectedChains()) {
            Future<ChainQueue.Summary> run =
                    byMode.computeIfAbsent(chain.mode(), _ -> newQueue(software)).submit(chain);
            tests.add(dynamicTest(chain.name(), () -> passed.add(result(run))));
        }
        if (tests.size() >= ENOUGH_CHAINS) {
            tests.add(
                    dynamicTest(
                            "the chains had handovers and rewinds",
                            () ->
                                    assertThat(passed)
                                            .anyMatch(summary -> summary.handovers() > 0)
                                            .anyMatch(summary -> summary.rewinds() > 0)));
        }
        return tests;
    }

    private static List<Chain> selectedChains() {
        String replay = System.getProperty("chains.replay", "");
        if (!replay.isEmpty()) {
            return Stream.of(replay.split("\\+")).map(Chain::parse).toList();
        }
        String only = System.getProperty("chains.mode", "");
        List<Mode> modes =
                only.isEmpty() ? List.of(Mode.values()) : List.of(Keywords.parse(Mode.class, only));
        long seed = Long.getLong("chains.seed", Instant.now().getEpochSecond() * 100);
        List<Chain> chains = new ArrayList<>();
        for (int round = Integer.getInteger("chains.count", 20); round > 0; round--) {
            for (Mode mode : modes) {
                chains.add(ChainGenerator.generate(mode, seed++));
            }
        }
        return chains;
    }

    @TestFactory
    List<DynamicTest> fixedChains() throws Exception {
        Software software = Software.selected();
        List<DynamicTest> tests = new ArrayList<>();
        for (FixedChain fixed : FixedChain.values()) {
            Chain chain = fixed.chain();
            ChainQueue queue = newQueue(software);
            Future<ChainQueue.Summary> first = queue.submit(chain);
            tests.add(
                    dynamicTest(
                            chain.name(),
                            () -> {
                                ChainQueue.Summary summary = result(first);
                                for (int attempt = 1; !happened(chain, summary); attempt++) {
                                    assertThat(attempt)
                                            .as("attempts to carry out every event")
                                            .isLessThan(FixedChain.ATTEMPTS);
                                    summary = result(queue.submit(chain));
                                }
                            }));
        }
        return tests;
    }

    /** A fixed chain proves nothing if it has taken another course. */
    private static boolean happened(Chain chain, ChainQueue.Summary summary) {
        return summary.skipped().isEmpty()
                && summary.rewinds() > 0
                && (summary.handovers() > 0 || !chain.events().contains(Event.OnCluster.BACKLOG));
    }

    private ChainQueue newQueue(Software software) {
        queues.add(new ChainQueue(software));
        return queues.getLast();
    }

    private static ChainQueue.Summary result(Future<ChainQueue.Summary> run) throws Throwable {
        try {
            return run.get();
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    @AfterEach
    void stopClusters() throws Exception {
        for (ChainQueue queue : queues) {
            queue.stop();
        }
    }
}
