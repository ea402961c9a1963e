package io.matriarch.planted.postgres.monitor;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.archive.WalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Breaks the three rules of the module postgres. */
public final class Observer {
    private Role role = Role.REPLICA;

    String observe(Path file) throws IOException {
        role = Role.PRIMARY;
        return WalCommand.fill("%f", "", role.name()) + Cleaner.clean(file);
    }

    private record Cleaner() {
        static boolean clean(Path file) throws IOException {
            return Files.deleteIfExists(file);
        }
    }
}
