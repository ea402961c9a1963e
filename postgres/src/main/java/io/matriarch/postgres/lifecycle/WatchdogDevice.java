package io.matriarch.postgres.lifecycle;

import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watchdog device, which the guardian keeps open while the server accepts writes. Except for
 * {@link #objection}, only the guardian's thread may call this class.
 */
final class WatchdogDevice {
    /** Operators may have configured the level of this logger. */
    private static final Logger log = LoggerFactory.getLogger(Guardian.class);

    private static final Pattern TIMEOUT = Pattern.compile("watchdog (-?\\d+)");

    /** The guardian kills the server this long before the device fires. */
    private static final Duration KILL_MARGIN = Duration.ofMillis(500);

    /** Sends a request to the guardian. The response is empty if there is no guardian. */
    interface Requests {
        Optional<String> ask(String request, String arguments);
    }

    private record Wanted(WatchdogConfig config, Duration lease, Duration loopWait) {}

    private final Requests guardian;
    private Optional<Wanted> applied = Optional.empty();
    private volatile Optional<String> objection = Optional.empty();

    /** Seconds; 0 while the device is closed. */
    private int timeout;

    private Duration renewalInterval = Duration.ZERO;

    WatchdogDevice(Requests guardian) {
        this.guardian = guardian;
    }

    /** Why the server must not accept writes: the device is required and cannot be used. */
    Optional<String> objection() {
        return objection;
    }

    /** The guardian was disarmed or has exited. */
    void closed() {
        applied = Optional.empty();
        timeout = 0;
    }

    /**
     * Opens or closes the device, or changes its timeout.
     *
     * @param lease as the DCS has granted it
     * @return whether the device has a new timeout
     */
    boolean configure(WatchdogConfig config, Duration lease, Duration loopWait) {
        Optional<Wanted> next = Optional.of(new Wanted(config, lease, loopWait));
        if (applied.equals(next)) {
            return false;
        }
        applied = next;
        objection = Optional.empty();
        if (config.mode() == Mode.OFF) {
            if (timeout > 0) {
                guardian.ask("unwatch", "");
                timeout = 0;
            }
            return false;
        }
        int wanted = config.timeout(lease);
        int result = 0;
        // An open device keeps its timeout otherwise: one slow renewal must not disable it.
        if (config.fits(lease, loopWait)) {
            result = open(config, wanted);
            timeout = Math.max(0, result);
            renewalInterval = WatchdogConfig.renewalInterval(lease, loopWait);
        }
        if (result > 0 && result <= wanted) {
            log.info(
                    "{} activated with {} second timeout, timing slack {} seconds",
                    config.device(),
                    result,
                    result - loopWait.toSeconds());
        } else if (config.mode() == Mode.REQUIRED) {
            objection =
                    Optional.of(
                            "Configuration requires watchdog, but watchdog could not be activated: "
                                    + config.problem(result, wanted));
            log.error("{}", objection.get());
        } else {
            log.debug("not using a watchdog: {}", config.problem(result, wanted));
        }
        return result > 0;
    }

    /** Returns the device's timeout, a negative error number, or 0 if there is no guardian. */
    private int open(WatchdogConfig config, int seconds) {
        String kind = config.standIn() ? "stand-in" : "device";
        return guardian.ask("watchdog", seconds + " " + kind + " " + config.device())
                .map(TIMEOUT::matcher)
                .filter(Matcher::matches)
                .map(answer -> Integer.parseInt(answer.group(1)))
                .orElse(0);
    }

    /**
     * When the fast shutdown must begin if the device gets a keepalive now. The shutdown gets its
     * usual time, but at most a quarter of the time by which the next renewal may be late.
     *
     * @param stopAt the start of the shutdown without a device, by {@link System#nanoTime()}
     * @param deadline the fencing deadline
     */
    long shutdownTime(long stopAt, long deadline) {
        if (timeout == 0) {
            return stopAt;
        }
        Duration untilKill = Duration.ofSeconds(timeout).minus(KILL_MARGIN);
        long slack = Math.max(0, untilKill.minus(renewalInterval).toNanos());
        long latest =
                System.nanoTime() + untilKill.toNanos() - Math.min(deadline - stopAt, slack / 4);
        return latest - stopAt < 0 ? latest : stopAt;
    }
}
