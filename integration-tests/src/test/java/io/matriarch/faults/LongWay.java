package io.matriarch.faults;

import io.matriarch.conformance.proxy.FaultProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host through which two sites reach each other's servers: late, and not at all while it has no
 * network.
 */
final class LongWay {
    static final String HOST = "way";

    private static final int FIRST_PORT = 5501;

    private final Network network;
    private final List<String> members;

    /**
     * @param members of both sites
     */
    LongWay(Network network, List<String> members) {
        this.network = network;
        this.members = members;
    }

    /**
     * @param delay from one site to the other, each way
     */
    void start(Duration delay, Path log) throws IOException {
        List<String> arguments =
                Stream.concat(
                                Stream.of(Long.toString(delay.toMillis()), network.address(HOST)),
                                members.stream().map(network::address))
                        .toList();
        network.start(HOST, LongWay.class, arguments, Map.of(), log);
    }

    /** Where the other site finds these members. */
    String hosts(List<String> site) {
        return site.stream().map(member -> network.address(HOST)).collect(Collectors.joining(","));
    }

    /** Likewise, one for each. */
    String ports(List<String> site) {
        return site.stream()
                .map(member -> Integer.toString(FIRST_PORT + members.indexOf(member)))
                .collect(Collectors.joining(","));
    }

    void cut() throws IOException, InterruptedException {
        network.unplug(HOST);
    }

    void mend() throws IOException, InterruptedException {
        network.plugIn(HOST);
    }

    /** Runs on the host until it is ended. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Duration delay = Duration.ofMillis(Long.parseLong(arguments[0]));
        String here = arguments[1];
        List<String> targets = List.of(arguments).subList(2, arguments.length);
        for (int i = 0; i < targets.size(); i++) {
            FaultProxy.listen(
                    new InetSocketAddress(here, FIRST_PORT + i),
                    new InetSocketAddress(targets.get(i), NetworkCluster.POSTGRES),
                    delay.multipliedBy(2));
        }
        new CountDownLatch(1).await();
    }
}
