package io.matriarch.engine.simulation;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PoolerPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.StorePort;
import io.matriarch.engine.shell.Ended;
import io.matriarch.spi.EntryKind;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A daemon under test: the real shell, a model of the peer, or one that a test scripts. */
interface ManagedMember {
    void start();

    /** Only Matriarch pauses poolers. */
    default void usePoolers(PoolerPort poolers) {}

    /** Only Matriarch has named states. */
    default void observeTransitions(BiConsumer<Enum<?>, Enum<?>> listener) {}

    /** Completes when the daemon has ended, by order or by its own decision. */
    CompletionStage<Ended> ended();

    /** Empty for a member that nobody can ask. */
    Optional<MemberControl> control();

    /** Its own picture says that the cluster is in maintenance mode. */
    default boolean seesPause() {
        return control().map(c -> c.report().settings().pause()).orElse(false);
    }

    /** {@code POST /failsafe}. */
    default void failsafe(FailsafeQuestion question, Consumer<MemberControl.Reply> to) {
        control().ifPresent(control -> control.failsafe(question).thenAccept(to));
    }

    void storeChanged(Set<EntryKind> hint);

    void postgresChanged(String why);

    /** Makes one, on these ports. */
    @FunctionalInterface
    interface Factory {
        ManagedMember create(
                EffectiveConfig config,
                Scheduler scheduler,
                StorePort store,
                PostgresPort postgres,
                PeerPort peers);
    }
}
