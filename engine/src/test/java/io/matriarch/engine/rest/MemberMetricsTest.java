package io.matriarch.engine.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.metrics.MemberMetrics;
import io.matriarch.engine.metrics.MetricsText;
import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a member measures of itself while its situation changes. */
class MemberMetricsTest {
    private final World world = new World();
    private final MemberMetrics metrics = new MemberMetrics(world, world);

    /** A clock that a test sets, and a store that takes its time. */
    private static final class World implements Scheduler, StorePort {
        private long millis = 1_000;
        private long queued;

        @Override
        public long nanos() {
            return Duration.ofMillis(millis).toNanos();
        }

        @Override
        public Instant wall() {
            return Instant.ofEpochMilli(millis);
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Cancellable after(Duration delay, Runnable task) {
            throw new IllegalStateException("nothing here waits");
        }

        @Override
        public DcsTraits traits() {
            return new DcsTraits(Duration.ofSeconds(30), Duration.ofSeconds(1), false, true, "");
        }

        @Override
        public Scope scope() {
            return new Scope("/service", "demo");
        }

        @Override
        public <T> void submit(
                Lane lane,
                Duration budget,
                BiFunction<Dcs, Deadline, T> call,
                Consumer<StoreAnswer<T>> to) {
            millis += queued;
            to.accept(new StoreAnswer.Answered<>(call.apply(null, Deadline.after(this, budget))));
        }
    }

    private <T> void call(StorePort.Lane lane, long takes, T answer) {
        metrics.store()
                .submit(
                        lane,
                        Duration.ofSeconds(10),
                        (dcs, deadline) -> {
                            world.millis += takes;
                            return answer;
                        },
                        heard -> {});
    }

    private void renewed(long epoch) {
        long until = world.nanos() + Duration.ofSeconds(30).toNanos();
        Lease lease = new Lease("pg1", epoch, until, new Version("1"));
        call(StorePort.Lane.LEASE, 0, Outcome.applied(lease));
    }

    private void see(Situation situation, long at) {
        world.millis = at;
        metrics.see(situation.report());
    }

    private Stream<String> samples(String name, Situation of) {
        MetricsText text = new MetricsText("demo", "pg1");
        metrics.write(of.report(), text);
        return text.toString()
                .lines()
                .map(line -> line.replace("scope=\"demo\",name=\"pg1\"", ""))
                .filter(line -> line.startsWith(name));
    }

    @Test
    void callsAreCountedByWhatCameOfThem() {
        world.queued = 5_000;
        call(StorePort.Lane.VIEW, 4, "a snapshot");
        call(StorePort.Lane.VIEW, 40, Outcome.refused(Outcome.Refusal.EXISTS, ""));
        assertThat(samples("matriarch_store_calls_total{,lane=\"view\"", Situation.replica()))
                .containsExactly(
                        "matriarch_store_calls_total{,lane=\"view\",outcome=\"applied\"} 1",
                        "matriarch_store_calls_total{,lane=\"view\",outcome=\"refused\"} 1",
                        "matriarch_store_calls_total{,lane=\"view\",outcome=\"failed\"} 0",
                        "matriarch_store_calls_total{,lane=\"view\",outcome=\"unknown\"} 0");
        assertThat(samples("matriarch_store_call_duration_seconds", Situation.replica()))
                .as("the time in the queue is not the store's")
                .contains(
                        "matriarch_store_call_duration_seconds_bucket{,lane=\"view\",le=\"0.005\"} 1",
                        "matriarch_store_call_duration_seconds_bucket{,lane=\"view\",le=\"0.05\"} 2",
                        "matriarch_store_call_duration_seconds_sum{,lane=\"view\"} 0.044",
                        "matriarch_store_call_duration_seconds_count{,lane=\"lease\"} 0");
    }

    @Test
    void theMarginIsWhatWasLeftOfTheProofBefore() {
        String margin = "matriarch_lease_margin_seconds{";
        renewed(1);
        assertThat(samples(margin, Situation.primary())).as("just gained").isEmpty();
        world.millis += 12_000;
        renewed(1);
        assertThat(samples(margin, Situation.primary())).containsExactly(margin + "} 18");
        assertThat(samples(margin, Situation.replica())).as("of a member that lost it").isEmpty();
        renewed(2);
        assertThat(samples(margin, Situation.primary())).as("gained again").isEmpty();
    }

    @Test
    void ownStepsAreThoseOfTheServer() {
        Situation me = Situation.replica();
        see(me, 1_000);
        me.entries.remove(EntryKind.LEADER);
        see(me, 2_000);
        see(me, 2_500);
        assertSteps(me, "0", "0", "0", "0");
        me.holdsLease = true;
        see(me, 3_000);
        assertSteps(me, "2", "3", "0", "0");
        me.role = Role.PROMOTED;
        see(me, 4_000);
        assertSteps(me, "2", "3", "4", "0");
        me.role = Role.PRIMARY;
        see(me, 5_500);
        see(me, 9_000);
        assertSteps(me, "2", "3", "4", "5.5");
    }

    @Test
    void stepsOfOthersAreReadInTheirRecords() {
        Situation me = Situation.replica();
        see(me, 1_000);
        me.entries.put(EntryKind.LEADER, "pg3");
        me.members.put("pg3", "{\"state\":\"running\",\"role\":\"replica\"}");
        see(me, 2_000);
        assertSteps(me, "2", "2", "0", "0");
        me.members.put("pg3", "{\"state\":\"running\",\"role\":\"primary\"}");
        see(me, 3_000);
        assertSteps(me, "2", "2", "3", "3");
    }

    /** A leader that was found, or that only paused, has taken nothing over. */
    @Test
    void theSameLeaderIsNoTakeover() {
        Situation me = Situation.primary();
        see(me, 1_000);
        me.holdsLease = false;
        me.entries.remove(EntryKind.LEADER);
        see(me, 2_000);
        me.holdsLease = true;
        see(me, 3_000);
        assertSteps(me, "0", "0", "0", "0");
    }

    private void assertSteps(Situation me, String... seconds) {
        String name = "matriarch_takeover_timestamp_seconds";
        List<String> steps = List.of("lease_free", "lease_gained", "promoted", "writable");
        assertThat(samples(name, me))
                .containsExactlyElementsOf(
                        steps.stream()
                                .map(
                                        step ->
                                                name
                                                        + "{,step=\""
                                                        + step
                                                        + "\"} "
                                                        + seconds[steps.indexOf(step)])
                                .toList());
    }

    @Test
    void aPromotionIsOneChangeOfRole() {
        Situation me = Situation.replica();
        for (Role role :
                List.of(
                        Role.REPLICA,
                        Role.PROMOTED,
                        Role.PRIMARY,
                        Role.DEMOTED,
                        Role.UNINITIALIZED,
                        Role.REPLICA)) {
            me.role = role;
            see(me, 1_000);
        }
        String name = "matriarch_role_changes_total";
        assertThat(samples(name, me))
                .containsExactly(
                        name + "{,role=\"primary\"} 1",
                        name + "{,role=\"standby_leader\"} 0",
                        name + "{,role=\"replica\"} 1",
                        name + "{,role=\"demoted\"} 1");
    }

    @Test
    void aStandbyTellsHowFarItIsBehindItsUpstream() {
        Situation me = Situation.replica();
        me.latestEnd = 5000;
        assertThat(samples("matriarch_replay_lag_bytes{", me))
                .singleElement()
                .asString()
                .endsWith(" 4000");
        me.streaming = false;
        assertThat(samples("matriarch_replay_lag_bytes{", me)).isEmpty();
    }

    /** Everything else would look well for ever. */
    @Test
    void aLoopThatStandsStillIsSeen() {
        Situation me = Situation.replica();
        me.nextRun = Duration.ofSeconds(60).toNanos();
        assertThat(samples("matriarch_loop_delay_seconds{", me))
                .singleElement()
                .asString()
                .endsWith("} 0");
        world.millis = 72_500;
        assertThat(samples("matriarch_loop_delay_seconds{", me))
                .singleElement()
                .asString()
                .endsWith("} 12.5");
    }

    @Test
    void eachHealthProbeHasASample() {
        Situation hung = Situation.primary();
        hung.health = new Health(List.of(HealthProbe.WAL_DISK), true, true);

        assertThat(samples("matriarch_health_probe_failed{", hung))
                .containsExactly(
                        "matriarch_health_probe_failed{,probe=\"connection\"} 0",
                        "matriarch_health_probe_failed{,probe=\"data_disk\"} 0",
                        "matriarch_health_probe_failed{,probe=\"wal_disk\"} 1",
                        "matriarch_health_probe_failed{,probe=\"wal_flush\"} 0");
    }
}
