package io.matriarch.postgres.server;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What {@link io.matriarch.postgres.LocalPostgres} needs to know, and no reload changes.
 *
 * @param scope the cluster's name
 * @param commandPrefix precedes each command; empty in production. With a prefix, files that are
 *     written get the owner of their directory
 * @param serverLog where the server's own output goes; the daemon's standard error if absent
 * @param guardian the program that stops the server when this daemon cannot
 */
public record LocalPostgresSetup(
        String memberName,
        String scope,
        List<String> commandPrefix,
        Optional<Path> serverLog,
        Optional<Path> guardian) {

    public LocalPostgresSetup {
        commandPrefix = List.copyOf(commandPrefix);
    }

    public ProcessBuilder.Redirect serverOutput() {
        return serverLog
                .map(path -> ProcessBuilder.Redirect.appendTo(new File(path.toString())))
                .orElse(ProcessBuilder.Redirect.INHERIT);
    }
}
