package io.matriarch.engine.simulation;

import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.PoolerControl;
import io.matriarch.engine.port.PoolerPort;
import io.matriarch.engine.shell.Ended;
import io.matriarch.engine.shell.HaMember;
import io.matriarch.spi.EntryKind;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** The shell that the product runs. */
final class RealMember implements ManagedMember {
    static final ManagedMember.Factory FACTORY = pausedWhile(() -> false);

    private final HaMember member;

    private RealMember(HaMember member) {
        this.member = member;
    }

    static ManagedMember.Factory pausedWhile(BooleanSupplier held) {
        return (config, scheduler, store, postgres, peers) ->
                new RealMember(
                        new HaMember(
                                config,
                                held,
                                scheduler,
                                store,
                                postgres.ports(),
                                peers,
                                new Journal.InMemory()));
    }

    @Override
    public void start() {
        member.start();
    }

    @Override
    public CompletionStage<Ended> ended() {
        return member.ended();
    }

    @Override
    public Optional<MemberControl> control() {
        return Optional.of(member);
    }

    @Override
    public void storeChanged(Set<EntryKind> hint) {
        member.changed(hint);
    }

    @Override
    public void postgresChanged(String why) {
        member.changed(why);
    }

    @Override
    public void usePoolers(PoolerPort poolers) {
        member.usePoolers(poolers, PoolerControl.NONE);
    }

    @Override
    public void observeTransitions(BiConsumer<Enum<?>, Enum<?>> listener) {
        member.observeTransitions(listener);
    }
}
