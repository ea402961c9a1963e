package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.proxy.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A: one slow or half-reachable server of three does not cost the holder its lease. */
interface AvailabilityRules extends Rules {
    @Test
    @SlowRule
    default void A1_callsSucceedWhileOneServerIsHalfReachable() {
        survivesOnEachLink(
                Map.of(
                        "unreachable", FaultProxy::blackHole,
                        "receiving no requests", FaultProxy::dropRequests,
                        "losing its replies", FaultProxy::dropReplies));
    }

    /**
     * The shorter delays fit into a call's deadline once, but not once for each of several
     * requests.
     */
    @Test
    @SlowRule
    default void A2_callsSucceedWhileOneServerRepliesSlowly() {
        survivesOnEachLink(
                Map.of(
                        "replying 0.5 s late", proxy -> proxy.delayReplies(Duration.ofMillis(500)),
                        "replying 1 s late", proxy -> proxy.delayReplies(Duration.ofSeconds(1)),
                        "replying 2 s late", proxy -> proxy.delayReplies(Duration.ofSeconds(2))));
    }

    @Test
    @SlowRule
    default void A2_callsSucceedWhileOneServerHasASlowDisk() {
        List<Long> pids =
                bench().control() instanceof LocalServers servers
                        ? servers.serverPids()
                        : List.of();
        assumeTrue(
                pids.size() >= 3,
                "not tested: the suite does not control three servers on this machine");
        new LeaseHolder(bench(), bench().scope(), bench().section())
                .survive(
                        "taking 1 s for each fsync",
                        pids,
                        pid ->
                                new SlowFsync(pid, Duration.ofSeconds(1), bench().evidence())
                                        ::close);
    }

    /** Each fault has its own client, so that they can run at the same time. */
    private void survivesOnEachLink(Map<String, Consumer<FaultProxy>> faults) {
        List<Callable<Object>> runs = new ArrayList<>();
        new TreeMap<>(faults)
                .forEach(
                        (description, fault) -> {
                            ProxyLink link = bench().proxyLink();
                            assumeTrue(
                                    link.hasThreeServers(),
                                    "not tested: the section lists fewer than three servers");
                            LeaseHolder holder =
                                    new LeaseHolder(
                                            bench(),
                                            bench().scope("fault" + runs.size()),
                                            link.section());
                            Function<FaultProxy, Runnable> inject =
                                    proxy -> {
                                        fault.accept(proxy);
                                        return proxy::heal;
                                    };
                            runs.add(
                                    Executors.callable(
                                            () ->
                                                    holder.survive(
                                                            description, link.proxies(), inject)));
                        });
        RealTime.together(runs);
    }
}
