package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.replication.ArchiveSimulation.Daemon;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Darchive.seeds} sets the number of seeds. */
@Tag("slow")
class ArchiveSimulationTest {
    private static final long SEEDS = Long.getLong("archive.seeds", 300);

    @Test
    void noSeedViolatesACheck() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThatCode(new ArchiveSimulation(seed, new Daemon() {})::run)
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("plantedBugs")
    void aPlantedBugIsCaught(String check, String bug, Daemon daemon) {
        Optional<String> violation =
                LongStream.rangeClosed(1, 300)
                        .mapToObj(seed -> catchThrowable(new ArchiveSimulation(seed, daemon)::run))
                        .filter(Objects::nonNull)
                        .map(Throwable::getMessage)
                        .filter(message -> message.startsWith(check))
                        .findFirst();
        assertThat(violation).isPresent();
    }

    static Stream<Arguments> plantedBugs() {
        return Stream.of(
                Arguments.of(
                        "A1",
                        "a standby keeps no WAL",
                        changed(
                                (facts, plan) ->
                                        plan.progress().isPresent()
                                                ? plan
                                                : new ArchivePlan(
                                                        plan.owed(),
                                                        plan.dequeued(),
                                                        facts.wal().start(facts.current()),
                                                        false,
                                                        plan.progress()))),
                Arguments.of(
                        "A2",
                        "the position of another branch counts in full",
                        seeing(
                                facts ->
                                        with(
                                                facts,
                                                facts.role(),
                                                facts.progress()
                                                        .map(
                                                                it ->
                                                                        new ArchiveProgress(
                                                                                it.systemId(),
                                                                                new WalPosition(
                                                                                        facts.wal()
                                                                                                .branch(),
                                                                                        it.position()
                                                                                                .end()),
                                                                                it.gap())),
                                                facts.room()))),
                Arguments.of(
                        "A2",
                        "a new primary forgets the gap",
                        seeing(
                                facts ->
                                        with(
                                                facts,
                                                facts.role(),
                                                facts.progress().map(ArchiveProgress::withoutGap),
                                                facts.room()))),
                Arguments.of(
                        "A3",
                        "a rewound standby archives the queue of its source",
                        seeing(
                                facts ->
                                        with(
                                                facts,
                                                facts.role() instanceof ArchiveFacts.Standby
                                                        ? new ArchiveFacts.Standby(0)
                                                        : facts.role(),
                                                facts.progress(),
                                                facts.room()))),
                Arguments.of(
                        "A3",
                        "a second partial segment stays in the queue",
                        new Daemon() {
                            @Override
                            public List<String> unblock(
                                    String refused, List<String> queue, int timeline) {
                                return refused.endsWith(".partial")
                                        ? List.of()
                                        : Daemon.super.unblock(refused, queue, timeline);
                            }
                        }),
                Arguments.of(
                        "A4",
                        "the slot has no limit",
                        seeing(
                                facts ->
                                        with(
                                                facts,
                                                facts.role(),
                                                facts.progress(),
                                                facts.current()))),
                Arguments.of(
                        "A5",
                        "a standby archives nothing",
                        changed(
                                (facts, plan) ->
                                        plan.progress().isPresent()
                                                ? plan
                                                : new ArchivePlan(
                                                        List.of(),
                                                        plan.dequeued(),
                                                        plan.keepFrom(),
                                                        false,
                                                        plan.progress()))));
    }

    private static Daemon changed(BiFunction<ArchiveFacts, ArchivePlan, ArchivePlan> change) {
        return new Daemon() {
            @Override
            public ArchivePlan plan(ArchiveFacts facts) {
                return change.apply(facts, ArchivePlanner.plan(facts));
            }
        };
    }

    private static Daemon seeing(UnaryOperator<ArchiveFacts> change) {
        return changed((facts, plan) -> ArchivePlanner.plan(change.apply(facts)));
    }

    private static ArchiveFacts with(
            ArchiveFacts facts,
            ArchiveFacts.Role role,
            Optional<ArchiveProgress> progress,
            long room) {
        return new ArchiveFacts(
                facts.systemId(),
                facts.wal(),
                facts.current(),
                role,
                progress,
                facts.slot(),
                room,
                facts.segments());
    }
}
