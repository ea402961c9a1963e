package io.matriarch.daemon.check;

import io.matriarch.engine.config.InsecureDcsSetting;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Whether the store answers under the addresses that a member would use. One server that is away
 * does no harm while another one is there.
 */
final class StoreAddresses {
    private static final int PATIENCE_MILLIS = 2000;
    private static final List<String> ADDRESSES = List.of("proxy", "url", "hosts", "host");
    private static final Map<String, Integer> PORTS =
            Map.of("etcd", 2379, "etcd3", 2379, "consul", 8500, "zookeeper", 2181);

    private final ConfigCheck check;
    private final List<Problem> problems = new ArrayList<>();

    StoreAddresses(ConfigCheck check) {
        this.check = check;
    }

    List<Problem> problems() {
        checkSecurity();
        for (String store : PORTS.keySet()) {
            for (String key : ADDRESSES) {
                String path = store + "." + key;
                if (check.value(path).isPresent()) {
                    ask(path, addresses(store, path));
                    return problems;
                }
            }
        }
        return problems;
    }

    private void checkSecurity() {
        check.config()
                .flatMap(config -> InsecureDcsSetting.of(config.dcs()))
                .map(
                        mistake ->
                                new Problem(
                                        Grade.ERROR,
                                        mistake.path(),
                                        mistake.text(),
                                        check.places().nearest(mistake.path())))
                .ifPresent(problems::add);
    }

    private List<HostPort> addresses(String store, String path) {
        Object value = check.value(path).orElseThrow();
        List<?> written =
                value instanceof List<?> list
                        ? list
                        : Arrays.stream(value.toString().split(",")).map(String::strip).toList();
        int port =
                check.value(store + ".port").orElse(0) instanceof Integer given && given > 0
                        ? given
                        : PORTS.get(store);
        return written.stream().flatMap(text -> address(path, text.toString(), port)).toList();
    }

    private Stream<HostPort> address(String path, String text, int defaultPort) {
        try {
            return Stream.of(HostPort.ofUrl(text, defaultPort));
        } catch (IllegalArgumentException e) {
            String why = "didn't pass validation: contains an invalid address";
            problems.add(check.problem(Grade.ERROR, path, why));
            return Stream.empty();
        }
    }

    private void ask(String path, List<HostPort> addresses) {
        Map<HostPort, CompletableFuture<Boolean>> asked = new LinkedHashMap<>();
        for (HostPort address : addresses) {
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            Thread thread = new Thread(() -> answer.complete(answers(address)), "store-address");
            thread.setDaemon(true); // a name service may be silent for longer
            thread.start();
            asked.put(
                    address,
                    answer.completeOnTimeout(false, PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        }
        List<HostPort> silent = new ArrayList<>();
        asked.forEach(
                (address, answer) -> {
                    if (!answer.join()) {
                        silent.add(address);
                    }
                });
        Grade grade = silent.size() == addresses.size() ? Grade.ERROR : Grade.WARNING;
        for (HostPort address : silent) {
            String why = "didn't pass validation: " + address + " is not reachable";
            problems.add(check.problem(grade, path, why));
        }
    }

    private static boolean answers(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.asciiHost(), address.port()), PATIENCE_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }
}
