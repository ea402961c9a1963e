package io.matriarch.lab;

import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * What a lab is made of.
 *
 * @param store where the leader's lease is kept
 * @param product whose daemon runs beside each server
 * @param members how many, named node1, node2 ...
 * @param ttl seconds; below {@link #LEAST_TTL} only our members heed it
 * @param loopWait seconds
 * @param retryTimeout seconds
 * @param proxies members can be cut off
 * @param customize member name and YAML to the YAML that it gets
 */
public record LabPlan(
        Store store,
        Product product,
        int members,
        int ttl,
        int loopWait,
        int retryTimeout,
        boolean proxies,
        BiFunction<String, String, String> customize) {
    /** What the peer takes. */
    static final int LEAST_TTL = 20;

    private static final int DEMO_TTL = 10;

    /** Whose daemon. Both read the same file. */
    public enum Product {
        MATRIARCH,
        PEER;

        /** The product's name in messages and reports. */
        public String title() {
            return this == MATRIARCH ? "Matriarch" : "Patroni";
        }
    }

    /** What keeps the lease. */
    public enum Store {
        /** One etcd beside the members. */
        ETCD3,
        /** One Consul server. */
        CONSUL,
        /** One ZooKeeper server. */
        ZOOKEEPER,
        /** One API server, on an etcd of its own. */
        KUBERNETES,
        /** The members themselves. */
        RAFT;

        /** Whether members can be cut off from it, because it is something else than they. */
        public boolean isApart() {
            return this != RAFT;
        }
    }

    /** Three members with short times, still within what the peer allows. */
    public static LabPlan three() {
        return new LabPlan(
                Store.ETCD3, Product.MATRIARCH, 3, 20, 5, 5, false, (name, yaml) -> yaml);
    }

    /** The demo's cluster. It has the lease of the sample configuration if the DCS allows that. */
    public static LabPlan demo(Store store) {
        LabPlan plan = three().on(store);
        return store == Store.CONSUL
                ? plan
                : plan.timed(DEMO_TTL, plan.loopWait(), plan.retryTimeout());
    }

    /**
     * For Matriarch, the DCS and the times that result from {@code matriarchctl generate cluster}.
     * Patroni gets etcd, its shortest lease, the same {@code loop_wait}, and the longest {@code
     * retry_timeout} that it allows with them.
     */
    static LabPlan generated(Product product) {
        return switch (product) {
            case MATRIARCH -> three().on(Store.RAFT).timed(10, 2, 1);
            case PEER -> three().of(product).timed(LEAST_TTL, 2, 9);
        };
    }

    List<String> names() {
        return IntStream.rangeClosed(1, members).mapToObj(i -> "node" + i).toList();
    }

    public LabPlan on(Store other) {
        return new LabPlan(
                other, product, members, ttl, loopWait, retryTimeout, proxies, customize);
    }

    public LabPlan withProxies(boolean value) {
        return new LabPlan(store, product, members, ttl, loopWait, retryTimeout, value, customize);
    }

    public LabPlan of(Product other) {
        return new LabPlan(store, other, members, ttl, loopWait, retryTimeout, proxies, customize);
    }

    public LabPlan timed(int newTtl, int newLoopWait, int newRetryTimeout) {
        return new LabPlan(
                store, product, members, newTtl, newLoopWait, newRetryTimeout, proxies, customize);
    }

    public LabPlan withMembers(int count) {
        return new LabPlan(store, product, count, ttl, loopWait, retryTimeout, proxies, customize);
    }

    public LabPlan customized(BiFunction<String, String, String> how) {
        return new LabPlan(store, product, members, ttl, loopWait, retryTimeout, proxies, how);
    }
}
