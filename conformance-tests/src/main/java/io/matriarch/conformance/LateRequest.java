package io.matriarch.conformance;

import io.matriarch.conformance.proxy.FaultProxy;
import io.matriarch.spi.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Holds one request of a call back in the network until the call has timed out and later requests
 * have overtaken it. A call can consist of several requests, so a scenario runs once for each.
 */
final class LateRequest {
    private static final int MOST_REQUESTS = 4;
    private static final int ATTEMPTS = 3;

    private final Bench bench;
    private final int position;
    private final ProxyLink link;
    private final Client sender;
    private final Client other;
    private boolean timedOut;

    private LateRequest(Bench bench, Scope scope, int position) {
        this.bench = bench;
        this.position = position;
        this.link = bench.proxyLink();
        this.sender =
                bench.open(Optional.of("a"), scope, link.section(), bench.timing().settings());
        this.other = bench.member("b", scope);
        sender.read();
        other.read();
    }

    /**
     * @param scenario returns whether a late request arrived at a time when it could do harm
     */
    static void forEachPosition(Bench bench, Predicate<LateRequest> scenario) {
        List<Integer> untested = IntStream.range(0, MOST_REQUESTS).boxed().toList();
        int tested = 0;
        // Any request can be the dangerous one, so a position that was inconclusive runs again.
        for (int attempt = 0; attempt < ATTEMPTS && !untested.isEmpty(); attempt++) {
            List<LateRequest> requests = new ArrayList<>();
            for (int position : untested) {
                requests.add(
                        new LateRequest(bench, bench.scope("late" + position + attempt), position));
            }
            List<Boolean> results =
                    RealTime.together(
                            requests.stream()
                                    .<Callable<Boolean>>map(request -> () -> scenario.test(request))
                                    .toList());
            tested += Collections.frequency(results, true);
            untested =
                    IntStream.range(0, requests.size())
                            .filter(i -> requests.get(i).timedOut && !results.get(i))
                            .mapToObj(i -> requests.get(i).position)
                            .toList();
        }
        bench.evidence().add("late requests", tested, Math.max(1, tested + untested.size()));
    }

    /** Member a, whose request is late. */
    Client sender() {
        return sender;
    }

    /** Member b, with a healthy link. */
    Client other() {
        return other;
    }

    /** Makes a call of the sender. Returns false if it needs too few requests to be held back. */
    boolean holdBack(Call call) {
        hold(position);
        timedOut = call.by(bench.shortly()).noAnswer();
        hold(0);
        return timedOut && isHeld();
    }

    /**
     * Makes a call of the sender, and loses one reply. The link heals in time for another attempt.
     */
    Ending loseReply(Call call, Runnable beforeHealing) {
        hold(position);
        return call.during(
                bench.soon(),
                () -> {
                    if (RealTime.await(bench.timing().shortTimeout(), this::isHeld)) {
                        link.dropReplies();
                        RealTime.pass(bench.timing().shortTimeout());
                        beforeHealing.run();
                    }
                    link.heal();
                });
    }

    private void hold(int after) {
        link.proxies().forEach(proxy -> proxy.holdRequests(after));
    }

    private boolean isHeld() {
        return link.proxies().stream().anyMatch(FaultProxy::holdsRequests);
    }

    /** Lets the sender use connections on which no request is waiting. */
    void allowOvertaking() {
        link.proxies().forEach(FaultProxy::allowOvertaking);
    }

    /** Nothing shows when a request without effect has arrived, so this waits for a fixed time. */
    void deliver() {
        link.heal();
        RealTime.pass(bench.timing().shortTimeout());
    }
}
