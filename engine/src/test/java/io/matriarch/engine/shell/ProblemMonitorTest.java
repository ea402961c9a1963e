package io.matriarch.engine.shell;

import static io.matriarch.engine.model.Records.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.port.DcsDiagnosis;
import io.matriarch.engine.port.DiagnosticsPort;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.ServerDiagnostics;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the checks cost, and that they end although nothing responds. */
class ProblemMonitorTest implements DiagnosticsPort {
    private final HeldLane lane = new HeldLane();
    private final List<String> calls = new ArrayList<>();
    private Situation situation = streaming(Situations.member().ledBy("b").now());
    private Optional<String> readError = Optional.empty();
    private int serverChecks;
    private int dcsChecks;

    private final ProblemMonitor monitor =
            new ProblemMonitor(
                    lane,
                    hanging(PeerPort.class),
                    hanging(ObservationPort.class),
                    () -> Optional.of(with(situation, "now", lane.nanos())),
                    new ProblemMonitor.DcsErrors(() -> readError, Optional::empty),
                    surveyed -> {});

    private static Situation streaming(Situation s) {
        TreeMap<String, Member> members = new TreeMap<>(s.cluster().members());
        members.replaceAll(
                (name, member) -> with(member, "replicationState", Optional.of("streaming")));
        ClusterView view = s.cluster().with(s.cluster().leader(), members);
        return with(s, "view", Optional.of(view));
    }

    /** A port that records its calls and never responds. */
    private <T> T hanging(Class<T> port) {
        return port.cast(
                Proxy.newProxyInstance(
                        port.getClassLoader(),
                        new Class<?>[] {port},
                        (proxy, method, arguments) -> calls.add(method.getName())));
    }

    @Override
    public void diagnoseServer(Consumer<ServerDiagnostics> to) {
        serverChecks++;
        to.accept(ServerDiagnostics.NONE);
    }

    @Override
    public PeerPort peers() {
        return hanging(PeerPort.class);
    }

    @Override
    public boolean isRaftVoter() {
        return true;
    }

    @Override
    public void diagnoseDcs(Consumer<DcsDiagnosis> to) {
        dcsChecks++;
    }

    private void pass(int seconds, Runnable everyHalfSecond) {
        for (int i = 0; i < 2 * seconds; i++) {
            lane.passed(Duration.ofMillis(500));
            everyHalfSecond.run();
        }
    }

    @Test
    void aHealthyReplicaAsksNeitherTheMembersNorTheDcs() {
        monitor.start(this);
        pass(120, () -> {});
        assertThat(serverChecks).isEqualTo(12);
        assertThat(calls).isEmpty();
        assertThat(dcsChecks).isZero();
        assertThat(monitor.problems()).isEmpty();
    }

    @Test
    void aShortLeaseDoesNotMakeTheChecksOfAnIdleMemberMoreFrequent() {
        situation = streaming(Situations.member().ledBy("b").configured("short_ttl", 10).now());
        monitor.start(this);
        pass(120, () -> {});
        assertThat(serverChecks).isEqualTo(12);
    }

    @Test
    void concurrentRequestsShareOneSurveyThatEndsWithoutAnyResponse() {
        monitor.start(this);
        CompletableFuture<ProblemMonitor.Result> first = new CompletableFuture<>();
        CompletableFuture<ProblemMonitor.Result> second = new CompletableFuture<>();
        monitor.request(first);
        monitor.request(second);
        pass(3, () -> {});

        assertThat(calls).containsExactly("observe", "probe", "probe", "probeServer");
        assertThat(first.getNow(null)).isSameAs(second.getNow(null));
        assertThat(monitor.problems()).extracting(Problem::code).containsExactly("no_primary");
    }

    @Test
    void responsesAreComparedWithTheLeaderPositionsFromBeforeTheRequests() {
        monitor.start(this);
        ClusterStatus before = situation.cluster().status();
        CompletableFuture<ProblemMonitor.Result> result = new CompletableFuture<>();
        monitor.request(result);
        pass(1, () -> {});
        ClusterStatus newer = with(before, "optime", new Lsn(before.optime().bytes() + 4096));
        situation = situation.withView(situation.cluster().withStatus(newer));
        pass(2, () -> {});

        assertThat(result.getNow(null).situation().cluster().status()).isEqualTo(before);
    }

    @Test
    void requestsDoNotMultiplyTheLoadOnAFailingDcs() {
        readError = Optional.of("connection refused");
        monitor.start(this);
        pass(60, () -> monitor.request(new CompletableFuture<>()));
        assertThat(dcsChecks).isBetween(1, 12);
    }
}
