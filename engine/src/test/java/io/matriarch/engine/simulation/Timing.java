package io.matriarch.engine.simulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dynamic configuration of a run. */
record Timing(
        int ttl,
        int loopWait,
        int retryTimeout,
        int primaryStartTimeout,
        Map<String, Object> more) {
    static final List<Timing> COMMON =
            List.of(
                    new Timing(30, 10, 10, 300),
                    new Timing(30, 10, 10, 0),
                    new Timing(20, 2, 5, 300),
                    new Timing(20, 2, 3, 15),
                    new Timing(20, 5, 7, 0),
                    new Timing(30, 10, 10, 300).with(Map.of("short_ttl", 3)));

    /** Ways in which commits wait for standbys. */
    static final List<Map<String, Object>> SYNCHRONOUS =
            Stream.<Map<String, Object>>of(
                            Map.of("synchronous_mode", true),
                            Map.of("synchronous_mode", true, "synchronous_node_count", 2),
                            Map.of("synchronous_mode", true, "synchronous_mode_strict", true),
                            Map.of("synchronous_mode", "quorum"),
                            Map.of("synchronous_mode", "quorum", "synchronous_node_count", 2),
                            Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true))
                    // The order of Map.of changes with the process, and a seed must not.
                    .<Map<String, Object>>map(TreeMap::new)
                    .toList();

    Timing(int ttl, int loopWait, int retryTimeout, int primaryStartTimeout) {
        this(ttl, loopWait, retryTimeout, primaryStartTimeout, Map.of());
    }

    /** The value {@code off} removes {@code short_ttl}. */
    Timing with(Map<String, Object> settings) {
        Map<String, Object> all = new LinkedHashMap<>(more);
        all.putAll(settings);
        all.remove("short_ttl", "off");
        return new Timing(
                take(all, "ttl", ttl),
                take(all, "loop_wait", loopWait),
                take(all, "retry_timeout", retryTimeout),
                primaryStartTimeout,
                all);
    }

    private static int take(Map<String, Object> settings, String name, int otherwise) {
        return settings.remove(name) instanceof Integer value ? value : otherwise;
    }

    /** The largest ttl of the run so far, if this was its first configuration. */
    int longestTtl(Cluster cluster) {
        return Math.max(ttl, cluster.edits("ttl").getMax());
    }

    int longestLoopWait(Cluster cluster) {
        return Math.max(loopWait, cluster.edits("loop_wait").getMax());
    }

    Timing without(String setting) {
        Map<String, Object> all = new LinkedHashMap<>(more);
        all.remove(setting);
        return new Timing(ttl, loopWait, retryTimeout, primaryStartTimeout, all);
    }

    Map<String, Object> document(boolean pause) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("ttl", ttl);
        document.put("loop_wait", loopWait);
        document.put("retry_timeout", retryTimeout);
        document.put("primary_start_timeout", primaryStartTimeout);
        document.put("maximum_lag_on_failover", 1048576);
        // A scenario is asynchronous unless it says otherwise, unlike a new cluster.
        document.put("synchronous_mode", false);
        document.put("check_timeline", false);
        document.putAll(more);
        if (pause) {
            document.put("pause", true);
        }
        return document;
    }

    /** As an operator's tool writes it. */
    String json(boolean pause) {
        return json(document(pause));
    }

    private static String json(Map<?, ?> document) {
        return document.entrySet().stream()
                .map(e -> "\"%s\":%s".formatted(e.getKey(), value(e.getValue())))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static Object value(Object value) {
        if (value instanceof Map<?, ?> section) {
            return json(section);
        }
        return value instanceof String text ? "\"" + text + "\"" : value;
    }
}
