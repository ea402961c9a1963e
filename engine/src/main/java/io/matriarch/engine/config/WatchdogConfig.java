package io.matriarch.engine.config;

import io.matriarch.engine.model.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The device that resets the machine when nothing on it runs any more.
 *
 * @param device its path
 * @param safetyMargin seconds between the reset and the end of the lease; below zero = half the
 *     lease
 * @param standIn the path is any file, for tests
 */
public record WatchdogConfig(Mode mode, String device, int safetyMargin, boolean standIn) {
    public static final WatchdogConfig OFF =
            new WatchdogConfig(Mode.OFF, "/dev/watchdog", 5, false);

    /** Whether a member needs one to lead. */
    public enum Mode {
        OFF,
        AUTOMATIC,
        REQUIRED
    }

    /** Seconds after which the device is to act, if it was not fed. */
    public int timeout(Duration lease) {
        int seconds = Math.toIntExact(lease.toSeconds());
        return safetyMargin < 0 ? seconds / 2 : seconds - safetyMargin;
    }

    /**
     * Whether a proof of the lease comes before the device acts, with a second to spare. Half a
     * second before that the server is ended, if there is none.
     */
    public boolean fits(Duration lease, Duration loopWait) {
        Duration least = renewalInterval(lease, loopWait).plusMillis(1500);
        return Duration.ofSeconds(timeout(lease)).compareTo(least) >= 0;
    }

    /** The longest time between two renewals while the DCS responds. */
    public static Duration renewalInterval(Duration lease, Duration loopWait) {
        Duration third = lease.dividedBy(3);
        return third.compareTo(loopWait) < 0 ? third : loopWait;
    }

    /**
     * What came of opening the device.
     *
     * @param timeout that it has, 0 if it was not opened, or a negative error number of Linux
     */
    public String problem(int timeout, int wanted) {
        if (timeout > 0) {
            return device + " has a timeout of " + timeout + " s instead of " + wanted + " s";
        }
        return timeout < 0
                ? "could not use " + device + " (errno " + -timeout + ")"
                : "the guardian is not running, or the leader lease is too short";
    }

    /** Why this member must not lead, as far as that can be seen from outside. */
    public Optional<String> obstacle(Settings settings) {
        if (mode != Mode.REQUIRED) {
            return Optional.empty();
        }
        String written = "watchdog.mode: required";
        if (!fits(settings.ttl(), settings.loopWait())) {
            return Optional.of(
                    "%s (a lease of %d s is too short for a safety_margin of %d s)"
                            .formatted(written, settings.ttl().toSeconds(), safetyMargin));
        }
        return Files.isWritable(Path.of(device))
                ? Optional.empty()
                : Optional.of(written + " (" + device + " does not exist or is not writable)");
    }
}
