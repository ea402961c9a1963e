package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Records;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.ActionPort.ActionListener;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.RecoveryFacts;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each check of a handover, and of the wait for a crashed leader, catches a planted bug. */
@Tag("slow")
class PlantedHandoverBugsTest {
    @BeforeAll
    static void silenceTheEngine() {
        Quiet.engine();
    }

    @Test
    void s9TheEndIsReadBeforeTheLastCommits() throws IOException {
        assertThat(violation(file("to-a-lagging-successor"), postgres(EarlyEnd::new)))
                .contains("S9", "no standby has all its WAL");
    }

    @Test
    void s9TheSuccessorConfirmsWalThatItLacks() throws IOException {
        Cluster.Wrapping bug =
                new Cluster.Wrapping() {
                    @Override
                    public PeerPort peers(Node node, PeerPort port) {
                        return new FalseConfirmation(port);
                    }
                };

        assertThat(violation(file("to-a-lagging-successor"), bug))
                .contains("S9", "no standby has all its WAL");
    }

    @Test
    void s9TheFinalPositionIsNotPublished() throws IOException {
        assertThat(violation(file("loses-its-successor"), withoutCrashRelease()))
                .contains("S9", "c is promoted without the WAL");
    }

    @ParameterizedTest
    @CsvSource({
        "crash-handover-loses-its-successor-after-the-promotion, a",
        "switchover-loses-its-successor-before-the-promotion, a",
        "switchover-loses-its-successor-after-the-promotion, a",
        "shutdown-loses-its-successor-after-the-promotion, a",
        "second-handover-loses-its-successor, b"
    })
    void s9OnlyACrashHandoverHasAFinalPositionAndOnlyUntilThePromotion(String name, String leader)
            throws IOException {
        assertThat(violation(scenario(name), withoutInStatus("matriarch_final_position")))
                .contains("S9", "is promoted without the WAL that " + leader);
    }

    @Test
    void s4ALeaderThatWasStoppedInMaintenanceModeIsNotAwaited() throws IOException {
        Cluster.Wrapping bug =
                new Cluster.Wrapping() {
                    @Override
                    public PeerPort peers(Node node, PeerPort port) {
                        return new NeverRecovering(port);
                    }
                };
        assertThat(violation(scenario("leader-crashes-in-maintenance-mode"), bug))
                .contains("S4", "it could reach a");
    }

    @Test
    void h1AShortRecoveryIsTakenForALongOne() {
        Scenario scenario =
                CrashHandoverScenarioTest.scenario(
                        "crash_handover=true",
                        "",
                        "at 40s: write-history 50",
                        "after 1s: crash-postgres a");

        assertThat(violation(scenario, postgres(LongRecovery::new))).contains("H1", "short");
    }

    @Test
    void h2TheSuccessorDoesNotKnowOfTheHandover() throws IOException {
        assertThat(violation(file("is-limited-for-a-crashing-query"), withoutCrashRelease()))
                .contains("H2");
    }

    @Test
    void h3TheFormerPrimaryIsReinitialized() throws IOException {
        Cluster.Wrapping bug =
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.CheckDivergence check
                                        ? new PostgresAction.Reinitialize(
                                                check.leader(),
                                                true,
                                                Script.upstream(check.leader().name()),
                                                "reinitialize")
                                        : action);

        assertThat(violation(file("to-a-lagging-successor"), bug)).contains("H3");
    }

    private static Scenario file(String name) throws IOException {
        return scenario("crash-handover-" + name);
    }

    private static Scenario scenario(String name) throws IOException {
        return Scenario.read(Path.of("src/test/resources/scenarios/" + name + ".scenario"));
    }

    private static String violation(Scenario scenario, Cluster.Wrapping bug) {
        return Simulation.of(scenario, 1, bug)
                .run()
                .violation()
                .map(Violation::toString)
                .orElse("");
    }

    private static Cluster.Wrapping postgres(UnaryOperator<PostgresPort> bug) {
        return new Cluster.Wrapping() {
            @Override
            public PostgresPort postgres(Node node, PostgresPort port) {
                return bug.apply(port);
            }
        };
    }

    private static Cluster.Wrapping withoutCrashRelease() {
        return withoutInStatus("matriarch_crash_handover");
    }

    private static Cluster.Wrapping withoutInStatus(String field) {
        return new Cluster.Wrapping() {
            @Override
            public StorePort store(Node node, StorePort port) {
                return new IncompleteStatus(port, field);
            }
        };
    }

    /** Reports an end that a restarted postmaster has written past. */
    private static final class EarlyEnd extends Meddling {
        private static final long LATER_COMMITS = 2_000;

        EarlyEnd(PostgresPort port) {
            super(port);
        }

        @Override
        public Running start(PostgresAction action, ActionListener listener) {
            return super.start(
                    action,
                    new ActionListener() {
                        @Override
                        public void progress(ActionProgress progress) {
                            listener.progress(progress);
                        }

                        @Override
                        public void finished(ActionResult result) {
                            listener.finished(
                                    result instanceof ActionResult.EndOfWal wal
                                            ? earlier(wal.end())
                                            : result);
                        }
                    });
        }

        private static ActionResult earlier(WalPosition end) {
            return new ActionResult.EndOfWal(
                    new WalPosition(end.branch(), new Lsn(end.end().bytes() - LATER_COMMITS)));
        }
    }

    private static final class LongRecovery extends Meddling {
        LongRecovery(PostgresPort port) {
            super(port);
        }

        @Override
        public void observe(Consumer<LocalState> to) {
            super.observe(
                    state ->
                            to.accept(
                                    Records.with(
                                            state,
                                            "recovery",
                                            state.recovery().map(LongRecovery::longer))));
        }

        private static RecoveryFacts longer(RecoveryFacts facts) {
            return Records.with(facts, "walBytes", facts.walBytes() * 100);
        }
    }

    /** A standby fetches nothing, and reports the offered position from then on. */
    private static final class FalseConfirmation implements PeerPort {
        private final PeerPort port;
        private Optional<WalPosition> offered = Optional.empty();

        FalseConfirmation(PeerPort port) {
            this.port = port;
        }

        @Override
        public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
            port.probe(member, budget, response -> to.accept(response.map(this::claim)));
        }

        private PeerStatus claim(PeerStatus status) {
            return offered.isEmpty()
                    ? status
                    : Records.with(
                            status,
                            "election",
                            status.election().map(it -> Records.with(it, "wal", offered)));
        }

        @Override
        public void offerWal(
                Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
            offered = Optional.of(offer.end());
            port.probe(standby, budget, any -> to.accept(Optional.empty()));
        }

        @Override
        public void plead(
                String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
            port.plead(apiUrl, question, budget, to);
        }
    }

    /** No response says that its member is recovering. */
    private record NeverRecovering(PeerPort port) implements PeerPort {
        @Override
        public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
            port.probe(member, budget, response -> to.accept(response.map(this::deny)));
        }

        private PeerStatus deny(PeerStatus status) {
            return Records.with(
                    status,
                    "election",
                    status.election().map(it -> Records.with(it, "recovering", false)));
        }

        @Override
        public void offerWal(
                Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
            port.offerWal(standby, offer, budget, to);
        }

        @Override
        public void plead(
                String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
            port.plead(apiUrl, question, budget, to);
        }
    }

    /** Renews and releases the lease with a status that lacks a field. */
    private record IncompleteStatus(StorePort port, String field) implements StorePort {
        @Override
        public DcsTraits traits() {
            return port.traits();
        }

        @Override
        public Scope scope() {
            return port.scope();
        }

        @Override
        public <T> void submit(
                Lane lane,
                Duration budget,
                BiFunction<Dcs, Deadline, T> call,
                Consumer<StoreAnswer<T>> to) {
            port.submit(lane, budget, (dcs, deadline) -> call.apply(plain(dcs), deadline), to);
        }

        private Dcs plain(Dcs dcs) {
            return (Dcs)
                    Proxy.newProxyInstance(
                            Dcs.class.getClassLoader(),
                            new Class<?>[] {Dcs.class},
                            (proxy, method, arguments) -> {
                                if (method.getName().equals("release")) {
                                    arguments[1] =
                                            ((Optional<?>) arguments[1])
                                                    .map(it -> plain((Value) it));
                                }
                                for (int i = 0; i < method.getParameterCount(); i++) {
                                    if (arguments[i] instanceof LeaderUpdate update) {
                                        arguments[i] =
                                                Records.with(
                                                        update,
                                                        "status",
                                                        update.status().map(this::plain));
                                    }
                                }
                                try {
                                    return method.invoke(dcs, arguments);
                                } catch (InvocationTargetException e) {
                                    throw e.getCause();
                                }
                            });
        }

        private Value plain(Value status) {
            return new Value(status.text().replace(field, "unknown"), Map.of());
        }
    }
}
