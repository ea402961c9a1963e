package io.matriarch.dcs.etcd;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.StoreReport.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Asks each server for its version, which it tells everybody over HTTP, whatever rights this user
 * has. Safe for use by any thread.
 */
final class Versions {
    private static final Pattern VERSION = Pattern.compile("\"etcdserver\"\\s*:\\s*\"([^\"]+)\"");
    private static final Duration LONGEST = Duration.ofSeconds(2);

    private final Endpoints endpoints;
    private final PlainHttp http;

    Versions(Endpoints endpoints, PlainHttp http) {
        this.endpoints = endpoints;
        this.http = http;
    }

    StoreReport report(Deadline deadline) {
        Deadline soon = deadline.atMost(LONGEST);
        Duration budget = soon.remaining().plusMillis(1);
        Map<String, Supplier<Server>> questions = new LinkedHashMap<>();
        endpoints
                .order()
                .forEach(server -> questions.put(server.toString(), () -> ask(server, budget)));
        List<Server> servers = StoreReport.askAll(questions, soon);
        List<String> faults =
                servers.stream()
                        .flatMap(server -> server.version().stream())
                        .distinct()
                        .flatMap(version -> KnownFaults.of(version).stream())
                        .toList();
        return new StoreReport(servers, faults);
    }

    private Server ask(Endpoint endpoint, Duration budget) {
        try {
            Matcher version =
                    VERSION.matcher(
                            http.get(endpoint, "/version", budget, Optional.empty()).body());
            return Server.answering(
                    endpoint.toString(),
                    version.find() ? Optional.of(version.group(1)) : Optional.empty());
        } catch (IOException | DcsException.Misconfigured e) {
            return Server.silent(endpoint.toString(), ErrorText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Server.silent(endpoint.toString(), "interrupted");
        }
    }
}
