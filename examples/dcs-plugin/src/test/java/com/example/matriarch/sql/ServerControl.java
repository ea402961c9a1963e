package com.example.matriarch.sql;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.StoreControl;
import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.util.EnumSet;
import java.util.Set;

/**
 * What the kit can do to a {@link ScratchServer}: everything but a compaction, because
 * PostgreSQL keeps no notifications for a connection that ended.
 */
final class ServerControl implements StoreControl {
    private final ScratchServer server;

    ServerControl(ScratchServer server) {
        this.server = server;
    }

    @Override
    public Set<Ability> abilities() {
        return EnumSet.complementOf(EnumSet.of(Ability.FORGET_HISTORY));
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
    public void endSession(String session) {
        server.update("DELETE FROM matriarch.session WHERE id = ?", Long.parseLong(session));
    }

    @Override
    public int countSessions() {
        return server.number(
                "SELECT count(*) FROM matriarch.session WHERE expires > clock_timestamp()");
    }

    @Override
    public void plant(Scope scope, String key, String text) {
        server.update(
                "INSERT INTO matriarch.entry VALUES (?, ?, ?, nextval('matriarch.revision'))",
                scope.path(),
                key,
                text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    @Override
    public Section badCredentials() {
        return server.section("wrong");
    }
}
