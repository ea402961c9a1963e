package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;

/** PostgreSQL's archiver process. */
public final class Archiver {
    private Archiver() {}

    /** After three failures, the archiver sleeps for a minute or until the next segment. */
    public static void wake(ServerProcess postmaster, Commands commands) {
        PostmasterChild.of(postmaster).stream()
                .filter(child -> child.kind() == PostmasterChild.Kind.ARCHIVER)
                .forEach(archiver -> commands.signal("USR1", archiver.pid()));
    }
}
