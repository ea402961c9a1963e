package io.matriarch.daemon.http;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotStatus;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.MemberControl.RestartOrder;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys;
import io.matriarch.engine.port.VirtualIpState;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** A member whose every answer is set by the test, and which notes what it was asked. */
final class FakeMember implements MemberControl {
    final List<String> asked = new CopyOnWriteArrayList<>();
    volatile Optional<ClusterView> view = Optional.empty();
    volatile boolean leader = true;
    volatile Health health = Health.GOOD;
    volatile Settings settings = Settings.defaults();
    volatile Runnable onWake = () -> {};
    final FakeInsight insight = new FakeInsight();
    volatile CompletableFuture<Reply> restart = new CompletableFuture<>();
    final CompletableFuture<Reply> fetch = new CompletableFuture<>();
    volatile Reply schedule = new Reply(202, "Restart scheduled");
    volatile boolean restartPlanned;
    volatile FailsafeReport failsafeReport = FailsafeReport.OFF;
    volatile CompletableFuture<Reply> failsafe =
            CompletableFuture.completedFuture(new Reply(200, "Accepted"));
    volatile CompletableFuture<Reply> reinitialize =
            CompletableFuture.completedFuture(new Reply(200, "reinitialize started"));

    /** The same at each call, if it is set. */
    volatile Optional<MemberReport> report = Optional.empty();

    volatile PoolerControl poolers = PoolerControl.NONE;

    volatile List<Problem> problems = List.of();
    volatile Optional<BackupState> backups = Optional.empty();

    @Override
    public Optional<BackupState> backups() {
        return backups;
    }

    volatile Optional<VirtualIpState> virtualIp = Optional.empty();

    @Override
    public Optional<VirtualIpState> virtualIp() {
        return virtualIp;
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public PoolerControl poolers() {
        return poolers;
    }

    @Override
    public MemberReport report() {
        return report.orElseGet(this::current);
    }

    private MemberReport current() {
        return new MemberReport(
                "pg1",
                "demo",
                Optional.of(local()),
                health,
                leader,
                view,
                view,
                settings,
                Tags.NONE,
                Optional.empty(),
                7,
                "no action. I am (pg1), the leader with the lock",
                Optional.of(Instant.ofEpochSecond(1795400724)),
                Optional.empty(),
                List.of(),
                failsafeReport,
                System.nanoTime(),
                Optional.empty(),
                Optional.empty());
    }

    private static LocalState local() {
        return new LocalState(
                LocalState.DataDirectory.PRESENT,
                "",
                Optional.of("7711187191231420287"),
                true,
                MemberState.RUNNING,
                Role.PRIMARY,
                Optional.of(
                        new PostgresStatus(
                                false,
                                1,
                                new Lsn(67108960),
                                false,
                                Optional.empty(),
                                Lsn.ZERO,
                                Lsn.ZERO,
                                false,
                                Optional.empty(),
                                false,
                                Lsn.ZERO,
                                false,
                                List.of(),
                                SynchronousStandbys.NONE,
                                Map.of(),
                                "2026-11-23 02:24:37.768886+00:00",
                                150018,
                                Optional.empty(),
                                SlotStatus.NONE)),
                Optional.empty(),
                Optional.empty(),
                false,
                Map.of(),
                0,
                Optional.empty());
    }

    @Override
    public void wake() {
        asked.add("wake");
        onWake.run();
    }

    @Override
    public EffectiveConfig config() {
        throw new UnsupportedOperationException("the REST API does not read it");
    }

    @Override
    public void reload(LocalConfig local) {
        throw new UnsupportedOperationException("the REST API asks the daemon to read its file");
    }

    @Override
    public CompletionStage<Reply> restart(RestartOrder order, Optional<Duration> timeout) {
        asked.add("restart " + order.role().orElse("any") + " " + timeout.map(Duration::toSeconds));
        return restart;
    }

    @Override
    public CompletionStage<Reply> scheduleRestart(ScheduledRestart planned) {
        asked.add("schedule " + planned.at() + " " + new ArrayList<>(planned.filters().keySet()));
        return CompletableFuture.completedFuture(schedule);
    }

    @Override
    public CompletionStage<Boolean> cancelScheduledRestart() {
        return CompletableFuture.completedFuture(restartPlanned);
    }

    @Override
    public CompletionStage<Reply> reinitialize(boolean force, boolean fromLeader) {
        asked.add("reinitialize " + force + " " + fromLeader);
        return reinitialize;
    }

    @Override
    public CompletionStage<Reply> failsafe(FailsafeQuestion question) {
        asked.add("failsafe " + question.leader() + " " + question.slots());
        return failsafe;
    }

    @Override
    public Optional<Duration> leaseLeft() {
        return report().holdsLease() ? Optional.of(Duration.ofSeconds(25)) : Optional.empty();
    }

    @Override
    public Insight insight() {
        return insight;
    }

    @Override
    public CompletionStage<Reply> fetchWal(WalOffer offer) {
        asked.add("fetch WAL");
        return fetch;
    }

    @Override
    public CompletionStage<Void> shutdown() {
        asked.add("shutdown");
        return CompletableFuture.completedFuture(null);
    }
}
