package com.example.matriarch.sql;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.StoreControl;
import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.util.EnumSet;
import java.util.Set;

/**
 * The faults of a {@link ScratchServer}. The server itself has no sessions and keeps no history,
 * because the library implements both sessions and the watch.
 */
final class ServerControl implements StoreControl {
    private final ScratchServer server;

    ServerControl(ScratchServer server) {
        this.server = server;
    }

    @Override
    public Set<Ability> abilities() {
        return EnumSet.complementOf(
                EnumSet.of(Ability.END_SESSION, Ability.COUNT_SESSIONS, Ability.FORGET_HISTORY));
    }

    @Override
    public void stop() {
        server.stop();
    }

    @Override
    public void start() {
        server.start();
    }

    @Override
    public void freeze() {
        ProcessFreezer.freezeWithChildren(server.postmaster());
    }

    @Override
    public void thaw() {
        ProcessFreezer.thawWithChildren(server.postmaster());
    }

    /** The server still responds, but its commits wait for a standby that is not there. */
    @Override
    public void loseQuorum() {
        server.requireStandby("missing");
    }

    @Override
    public void regainQuorum() {
        server.requireStandby("");
    }

    @Override
    public Link link() {
        return Link.through(new SqlProvider(), server.section()).orElseThrow();
    }

    @Override
    public void plant(Scope scope, String key, String text) {
        // PostgreSQL cannot store a NUL character in a text.
        server.update(
                "INSERT INTO matriarch.entry VALUES (?, ?, 1)",
                scope.path() + "/" + key,
                text.replace('\0', ' '));
    }

    @Override
    public Section badCredentials() {
        return server.section("wrong");
    }
}
