package io.matriarch.benchmark.costs;

import io.matriarch.benchmark.costs.Prometheus.Sample;
import io.matriarch.lab.LabPlan.Store;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the members' requests in what a store's server counts. Pure. */
final class StoreCounters {
    private static final Pattern RECEIVED =
            Pattern.compile("^Received: (\\d+)$", Pattern.MULTILINE);

    /** Before version 1.9, Consul has the method and the path in the name of the metric. */
    private static final Pattern CONSUL_1_8 =
            Pattern.compile("^consul_http_([A-Z]+)_(\\w+)_count", Pattern.MULTILINE);

    /** What members and their tool touch; the API server asks itself for many other things. */
    private static final Set<String> OBJECTS =
            Set.of("configmaps", "endpoints", "pods", "services", "secrets");

    private StoreCounters() {}

    /** How the figures came about, for the report. */
    static String method(Store store) {
        return switch (store) {
            case ETCD3 ->
                    "gRPC messages received by etcd (grpc_server_msg_received_total),"
                            + " including messages on streams such as lease keep-alives and watch"
                            + " progress requests";
            case CONSUL ->
                    "HTTP requests served by the agent (consul_api_http_count); a"
                            + " blocking query counts when it ends";
            case ZOOKEEPER ->
                    "packets received by the server (\"Received\" in srvr), including"
                            + " session pings";
            case KUBERNETES ->
                    "requests served by the API server (apiserver_request_total) for"
                            + " ConfigMaps, Endpoints, Pods and Services in one namespace; a"
                            + " watch"
                            + " counts when it ends";
            case RAFT ->
                    "entries appended to one member's Raft log; both reads and writes"
                            + " go through the log. \"clock\" entries come from the Raft leader."
                            + " Not counted: each member's long poll for changes, which lasts up"
                            + " to 3 s and so runs at least 20 times per minute";
        };
    }

    /**
     * @param told as {@link io.matriarch.lab.Lab#storeCounters()} has it
     */
    static Counts of(Store store, String told) {
        return switch (store) {
            case ETCD3 -> etcd(told);
            case CONSUL -> consul(told);
            case ZOOKEEPER -> zooKeeper(told);
            case KUBERNETES -> kubernetes(told);
            case RAFT -> throw new IllegalArgumentException("embedded Raft has no server metrics");
        };
    }

    private static Counts etcd(String told) {
        TreeMap<String, Long> counts = new TreeMap<>();
        for (Sample sample : Prometheus.samples(told, "grpc_server_msg_received_total")) {
            add(counts, sample.label("grpc_method"), sample);
        }
        return new Counts(counts);
    }

    private static Counts consul(String told) {
        TreeMap<String, Long> counts = new TreeMap<>();
        String name = "consul_api_http_count";
        String metrics =
                told.contains(name)
                        ? told
                        : CONSUL_1_8.matcher(told).replaceAll(name + "{method=\"$1\",path=\"$2\"}");
        for (Sample sample : Prometheus.samples(metrics, name)) {
            String path = sample.label("path");
            if (!path.startsWith("v1_agent_metrics")) { // our own
                add(counts, sample.label("method") + " " + path, sample);
            }
        }
        return new Counts(counts);
    }

    private static Counts kubernetes(String told) {
        TreeMap<String, Long> counts = new TreeMap<>();
        for (Sample sample : Prometheus.samples(told, "apiserver_request_total")) {
            boolean whole = sample.label("scope").equals("cluster");
            if (!whole && OBJECTS.contains(sample.label("resource"))) {
                add(counts, sample.label("verb") + " " + sample.label("resource"), sample);
            }
        }
        return new Counts(counts);
    }

    private static Counts zooKeeper(String told) {
        Matcher received = RECEIVED.matcher(told);
        if (!received.find()) {
            throw new IllegalArgumentException("unexpected response to srvr: " + told);
        }
        TreeMap<String, Long> counts = new TreeMap<>();
        counts.put("packets", Long.parseLong(received.group(1)));
        return new Counts(counts);
    }

    private static void add(TreeMap<String, Long> counts, String kind, Sample sample) {
        counts.merge(kind, (long) sample.value(), Long::sum);
    }
}
