package io.matriarch.postgres.server;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.WatchdogConfig;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What {@link io.matriarch.postgres.LocalPostgres} needs to know about its member.
 *
 * @param memberName this member
 * @param scope the cluster's name
 * @param effective the {@code postgresql} section in force, given the dynamic document; asked again
 *     at every {@code apply}, so a reload of the local file is seen there. Called from any thread
 * @param bootstrap what makes a new cluster; asked when one is made
 * @param commandPrefix words before every command that is started; empty in production. With a
 *     prefix, files that are written get the owner of their directory
 * @param serverLog where the server's own output goes; the daemon's standard error if absent
 * @param guardian the program that ends the server when this daemon cannot
 * @param watchdog the device that it feeds; asked when the server is about to take writes
 */
public record LocalPostgresSetup(
        String memberName,
        String scope,
        Function<Map<String, Object>, PostgresConfig> effective,
        Supplier<Optional<BootstrapConfig>> bootstrap,
        List<String> commandPrefix,
        Optional<Path> serverLog,
        Optional<Path> guardian,
        Supplier<WatchdogConfig> watchdog) {
    public LocalPostgresSetup {
        commandPrefix = List.copyOf(commandPrefix);
    }

    public ProcessBuilder.Redirect serverOutput() {
        return serverLog
                .map(path -> ProcessBuilder.Redirect.appendTo(new File(path.toString())))
                .orElse(ProcessBuilder.Redirect.INHERIT);
    }
}
