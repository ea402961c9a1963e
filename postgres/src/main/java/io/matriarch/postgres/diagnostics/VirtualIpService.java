package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what the service {@code matriarch-virtual-ip} reports every second. The files are in
 * memory, so a hung disk does not block this.
 */
public final class VirtualIpService {
    /** The seconds since the boot, and the error if there is one. */
    private static final Pattern STATUS = Pattern.compile("(\\d{1,18}) (.{0,200})");

    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    /** A restart of the service must not change the synchronous standby. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final String DIRECTORY = "run/matriarch-virtual-ip";

    private final Path directory;
    private final Path uptime;
    private final LongSupplier clock;
    private OptionalLong failingSince = OptionalLong.empty();

    /**
     * Creates a reader that has seen no error yet.
     *
     * @param root of the file system
     * @param clock monotonic nanoseconds
     */
    VirtualIpService(Path root, LongSupplier clock) {
        this.directory = root.resolve(DIRECTORY);
        this.uptime = root.resolve("proc/uptime");
        this.clock = clock;
    }

    /**
     * Whether the running service would leave the address on a suspended primary. That is the
     * service of release 0.4.0, which is the last one to write this file.
     */
    public static boolean ignoresSuspension(Path root) {
        return Files.exists(root.resolve(DIRECTORY).resolve("vrrp.pid"));
    }

    /** Empty if this member could take the address, or never needs it. */
    Optional<HostDefect> defect(LocalConfig config) {
        boolean needed =
                config.postgresqlSection().get("virtual_ip") != null && !config.tags().nofailover();
        return needed ? defect() : Optional.empty();
    }

    synchronized Optional<HostDefect> defect() {
        Optional<String> error = error();
        long now = clock.getAsLong();
        failingSince =
                error.isEmpty() ? OptionalLong.empty() : OptionalLong.of(failingSince.orElse(now));
        return error.filter(any -> now - failingSince.getAsLong() >= GRACE.toNanos())
                .map(HostDefect::ofVirtualIp);
    }

    private Optional<String> error() {
        try {
            Matcher status = STATUS.matcher(read(directory.resolve("status")));
            long now = Long.parseLong(read(uptime).split("\\.")[0]);
            if (!status.lookingAt()
                    || now - Long.parseLong(status.group(1)) > MAX_AGE.toSeconds()) {
                return Optional.of("the service matriarch-virtual-ip hangs");
            }
            return Optional.of(status.group(2)).filter(error -> !error.isEmpty());
        } catch (NoSuchFileException e) {
            return Optional.of("the service matriarch-virtual-ip is not running");
        } catch (IOException | NumberFormatException e) {
            return Optional.of(
                    "could not read the status of the service matriarch-virtual-ip: "
                            + ErrorText.of(e));
        }
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
