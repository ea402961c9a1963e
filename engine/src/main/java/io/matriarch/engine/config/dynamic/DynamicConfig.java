package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.CrossSiteMode;
import io.matriarch.engine.model.EmptyValue;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.PrimaryHealth;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.Synchronous;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SlotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The dynamic document: what it means, and how it is changed. Pure. */
public final class DynamicConfig {
    private final Map<String, Object> document;
    private final List<String> warnings = new ArrayList<>();

    private DynamicConfig(Map<String, Object> document) {
        this.document = document;
    }

    /**
     * @param settings typed, complete, adjusted
     * @param warnings one sentence for each value that was not taken as written, and what has no
     *     effect yet
     */
    public record Adjusted(Settings settings, List<String> warnings) {
        public Adjusted {
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * What the document says. Timing is raised to its minimums and adjusted to {@code loop_wait +
     * 2*retry_timeout <= ttl}, as every peer does; other unusable values become defaults with a
     * warning.
     *
     * @throws ConfigException if ttl, loop_wait or retry_timeout is no whole number; the former
     *     settings should stay in force
     */
    public static Adjusted settings(Map<String, Object> document) {
        DynamicConfig config = new DynamicConfig(document);
        Settings settings = config.settings();
        ConfigChange.unwritable(document)
                .forEach(name -> config.warnings.add(ConfigChange.unwritable(name)));
        config.warnings.addAll(SlotSettings.of(document).problems());
        StandbyCluster.remark(document).ifPresent(config.warnings::add);
        config.warnings.addAll(SettingsWithoutEffect.sentences(document));
        return new Adjusted(settings, config.warnings);
    }

    private Settings settings() {
        long loopWait = timing("loop_wait");
        long retryTimeout = timing("retry_timeout");
        long ttl = timing("ttl");
        String broken =
                "Violated the rule \"loop_wait + 2*retry_timeout <= ttl\", where ttl=" + ttl;
        if (1 + 2 * retryTimeout > ttl) {
            long lowered = (ttl - 1) / 2;
            warnings.add(
                    broken
                            + (". Adjusting loop_wait from " + loopWait + " to 1")
                            + (" and retry_timeout from " + retryTimeout + " to " + lowered));
            loopWait = 1;
            retryTimeout = lowered;
        } else if (loopWait + 2 * retryTimeout > ttl) {
            long lowered = ttl - 2 * retryTimeout;
            warnings.add(broken + ". Adjusting loop_wait from " + loopWait + " to " + lowered);
            loopWait = lowered;
        }
        Lease lease =
                new Lease(
                                Duration.ofSeconds(ttl),
                                Duration.ofSeconds(loopWait),
                                Duration.ofSeconds(retryTimeout))
                        .noLongerThan(Duration.ofSeconds(shortTtl(ttl)));
        return new Settings(
                lease.ttl(),
                lease.loopWait(),
                lease.retryTimeout(),
                number("maximum_lag_on_failover"),
                flag("check_timeline"),
                seconds("primary_start_timeout", "master_start_timeout"),
                seconds("primary_stop_timeout", "master_stop_timeout"),
                Duration.ofSeconds(number("primary_race_backoff")),
                flag("crash_handover"),
                flag("pause"),
                flag("failsafe_mode"),
                OtherSite.of(document).isPresent() ? Synchronous.OFF : synchronous(),
                primaryHealth(ttl),
                (int) Math.min(Integer.MAX_VALUE, number("max_timelines_history")),
                memberSlotsTtl(),
                flag("manage_synchronized_standby_slots") && OtherSite.of(document).isEmpty(),
                Collections.unmodifiableMap(new LinkedHashMap<>(document)));
    }

    /** The three times that belong together. */
    private record Lease(Duration ttl, Duration loopWait, Duration retryTimeout) {
        private static final Duration SHORTEST_LOOP =
                Duration.ofSeconds((long) declared("loop_wait").type().least());

        /** Three renewals, each with its own answer, fit into a short one. */
        Lease noLongerThan(Duration limit) {
            if (limit.compareTo(ttl) >= 0) {
                return this;
            }
            return new Lease(
                    limit,
                    least(loopWait, most(SHORTEST_LOOP, limit.dividedBy(5))),
                    least(retryTimeout, limit.dividedBy(6)));
        }

        private static Duration least(Duration a, Duration b) {
            return a.compareTo(b) < 0 ? a : b;
        }

        private static Duration most(Duration a, Duration b) {
            return a.compareTo(b) > 0 ? a : b;
        }
    }

    /** What the peer's members do not know and so cannot refuse; they go on with ttl. */
    private long shortTtl(long ttl) {
        Object value = document.get("short_ttl");
        return EmptyValue.is(value) && !(value instanceof Number) ? ttl : timing("short_ttl");
    }

    private static Setting declared(String key) {
        return Declarations.at(Declarations.DYNAMIC + "." + key).orElseThrow();
    }

    /** What holds without a value. */
    private static long usual(String key) {
        return Long.parseLong(declared(key).usual());
    }

    private long timing(String key) {
        if (!document.containsKey(key)) {
            return usual(key);
        }
        long smallest = (long) declared(key).type().least();
        long value =
                Words.truncated(document.get(key))
                        .filter(seconds -> Math.abs(seconds) <= Integer.MAX_VALUE)
                        .orElseThrow(
                                () ->
                                        new ConfigException(
                                                key
                                                        + " must be a whole number of seconds, but"
                                                        + " is "
                                                        + Words.text(document.get(key))
                                                        + "; correct it in the dynamic"
                                                        + " configuration"));
        if (value < smallest) {
            warnings.add(
                    key + "=" + value + " can't be smaller than " + smallest + ", adjusting...");
        }
        return Math.max(value, smallest);
    }

    private long number(String key) {
        return number(key, usual(key));
    }

    private long number(String key, long otherwise) {
        Object value = document.get(key);
        if (value == null) {
            return otherwise;
        }
        Optional<Long> number = Words.rounded(value).filter(n -> n >= 0);
        if (number.isEmpty()) {
            unusable(key, value, "a whole number, 0 or more", otherwise);
        }
        return number.orElse(otherwise);
    }

    private Duration seconds(String key, String oldName) {
        String present = document.containsKey(key) ? key : oldName;
        long otherwise = usual(key);
        if (present.equals("primary_stop_timeout") || present.equals("master_stop_timeout")) {
            // Zero and less both mean that there is no bound.
            return below(present) ? Duration.ZERO : Duration.ofSeconds(number(present, otherwise));
        }
        return Duration.ofSeconds(number(present, otherwise));
    }

    private boolean flag(String key) {
        Object value = document.get(key);
        if (value == null) {
            return false;
        }
        Optional<Boolean> flag = Words.flag(value);
        if (flag.isEmpty()) {
            unusable(key, value, "a boolean", "off");
        }
        return flag.orElse(false);
    }

    private Synchronous synchronous() {
        Synchronous off = Synchronous.OFF;
        return new Synchronous(
                synchronousMode(),
                flag("synchronous_mode_strict"),
                (int) Math.max(1, Math.min(Integer.MAX_VALUE, number("synchronous_node_count"))),
                below("maximum_lag_on_syncnode")
                        ? off.maximumLag()
                        : number("maximum_lag_on_syncnode", off.maximumLag()),
                Duration.ofSeconds(Math.max(1, number("maximum_silence_on_syncnode"))),
                crossSiteMode());
    }

    /** The default timeout is {@code ttl}, also with a short lease. */
    private PrimaryHealth primaryHealth(long ttl) {
        Object section = document.get("primary_health");
        Map<?, ?> values = section instanceof Map<?, ?> map ? map : Map.of();
        if (section != null && !(section instanceof Map)) {
            unusable("primary_health", section, "a section with mode and timeout", "the default");
        }
        long least = (long) declared("primary_health.timeout").type().least();
        Object given = values.get("timeout");
        Optional<Long> timeout =
                Words.rounded(given).filter(n -> n >= least && n <= Integer.MAX_VALUE);
        if (given != null && timeout.isEmpty()) {
            unusable("primary_health.timeout", given, "whole seconds, " + least + " or more", ttl);
        }
        return new PrimaryHealth(
                healthMode(values.get("mode")), Duration.ofSeconds(timeout.orElse(ttl)));
    }

    private PrimaryHealth.Mode healthMode(Object value) {
        if (value == null) {
            return PrimaryHealth.Mode.FAILOVER;
        }
        // YAML reads an unquoted off as false.
        String word = Boolean.FALSE.equals(value) ? "off" : value.toString();
        for (PrimaryHealth.Mode mode : PrimaryHealth.Mode.values()) {
            if (mode.name().equalsIgnoreCase(word)) {
                return mode;
            }
        }
        // A misspelled mode was most likely meant to differ from the default.
        unusable("primary_health.mode", value, "failover, observe or off", "observe");
        return PrimaryHealth.Mode.OBSERVE;
    }

    private boolean below(String key) {
        return Words.rounded(document.get(key)).filter(n -> n < 0).isPresent();
    }

    private CrossSiteMode crossSiteMode() {
        Object value = document.get("synchronous_cross_site");
        Optional<CrossSiteMode> mode = CrossSiteMode.parse(String.valueOf(value));
        if (value != null && mode.isEmpty()) {
            unusable(
                    "synchronous_cross_site",
                    value,
                    "any, local_only, remote_only, prefer_local, prefer_remote or balanced",
                    "any");
        }
        return mode.orElse(CrossSiteMode.ANY);
    }

    private SynchronousMode synchronousMode() {
        Object value = document.get("synchronous_mode");
        if (value != null && value.toString().toLowerCase(Locale.ROOT).equals("quorum")) {
            return SynchronousMode.QUORUM;
        }
        return flag("synchronous_mode") ? SynchronousMode.ON : SynchronousMode.OFF;
    }

    private Duration memberSlotsTtl() {
        String usual = declared("member_slots_ttl").usual();
        Object value = document.getOrDefault("member_slots_ttl", usual);
        Optional<Long> seconds = GucNumber.integer(String.valueOf(value), "s").filter(n -> n >= 0);
        if (seconds.isEmpty() && value != null) {
            unusable("member_slots_ttl", value, "seconds or a time such as 30min", usual);
        }
        return Duration.ofSeconds(seconds.or(() -> GucNumber.integer(usual, "s")).orElseThrow());
    }

    private void unusable(String key, Object value, String wanted, Object instead) {
        warnings.add(
                key
                        + " must be "
                        + wanted
                        + ", but is "
                        + Words.text(value)
                        + "; "
                        + instead
                        + " is used instead");
    }

    /**
     * The base with the patch merged in: null removes a key, objects merge, lists are replaced, and
     * a scalar whose text is unchanged keeps its type ({@code "30"} over {@code 30} is no change).
     * A new object is taken as it is, nulls in it included. Neither argument is changed; if nothing
     * changes the answer equals the base.
     */
    public static Map<String, Object> patch(Map<String, Object> base, Map<String, Object> patch) {
        Map<String, Object> merged = new LinkedHashMap<>(base);
        patch.forEach(
                (key, value) -> {
                    if (value == null) {
                        merged.remove(key);
                    } else if (merged.containsKey(key)) {
                        merged.put(key, patched(merged.get(key), value));
                    } else {
                        merged.put(key, value);
                    }
                });
        return merged;
    }

    private static Object patched(Object old, Object value) {
        if (old instanceof Map<?, ?> base && value instanceof Map<?, ?> patch) {
            return patch(Json.keyed(base), Json.keyed(patch));
        }
        boolean unchanged =
                Words.isScalar(old)
                        && Words.isScalar(value)
                        && Words.text(old).equals(Words.text(value));
        return unchanged ? old : value;
    }
}
