package io.matriarch.servers;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.servercommands.ConsulCommand;
import io.matriarch.servercommands.ConsulCommand.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One or more Consul servers on loopback. Several servers also get a client agent, as a member has
 * on its host; that agent has the last number. Starting waits until all agents accept writes.
 */
public final class ConsulServers extends ServerGroup {
    /** Has all permissions on a server from {@link #startWithAcls}. */
    public static final String MANAGEMENT_TOKEN = "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Pattern VOTER = Pattern.compile("\"Voter\":\\s*true");

    private final ConsulCommand consul;
    private final int servers;
    private final String settings;
    private final String token;
    private final Optional<LoopbackCertificates> certificates;
    private final List<Ports> ports = new ArrayList<>();
    private final int tlsPort;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private ConsulServers(
            Path program,
            int servers,
            String settings,
            String token,
            Optional<LoopbackCertificates> certificates) {
        super("consul");
        try {
            this.consul = ConsulCommand.of(program);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.servers = servers;
        this.settings = settings;
        this.token = token;
        this.certificates = certificates;
        int agents = servers == 1 ? 1 : servers + 1;
        List<Integer> free = LoopbackPorts.free(3 * agents + 1);
        this.tlsPort = free.get(3 * agents);
        int https = certificates.isPresent() ? tlsPort : -1;
        for (int i = 0; i < 3 * agents; i += 3) {
            ports.add(new Ports(free.get(i), free.get(i + 1), free.get(i + 2), https, -1));
        }
    }

    public static ConsulServers start(ConsulBinary binary, int servers) {
        return start(binary, servers, "");
    }

    /**
     * @param settings more fields of the JSON configuration, each with a comma before it
     */
    public static ConsulServers start(ConsulBinary binary, int servers, String settings) {
        return start(binary, servers, settings, "", Optional.empty());
    }

    /** Starts one server that denies requests without a token. */
    public static ConsulServers startWithAcls(ConsulBinary binary) {
        // Newer versions call this token initial_management, but accept the old name.
        String acl =
                """
                , "acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "%s"}}
                """
                        .formatted(MANAGEMENT_TOKEN);
        return start(binary, 1, acl, MANAGEMENT_TOKEN, Optional.empty());
    }

    /** Starts one server that also serves HTTPS, and requires a client certificate there. */
    public static ConsulServers startTls(ConsulBinary binary, LoopbackCertificates certificates) {
        return start(binary, 1, "", "", Optional.of(certificates));
    }

    /** As {@link #startTls}, with HTTPS only on {@code ::1}, and HTTP there too. */
    public static ConsulServers startOnIpv6(
            ConsulBinary binary, LoopbackCertificates certificates) {
        String addresses = ", \"addresses\": {\"http\": \"127.0.0.1 ::1\", \"https\": \"::1\"}";
        return start(binary, 1, addresses, "", Optional.of(certificates));
    }

    private static ConsulServers start(
            ConsulBinary binary,
            int servers,
            String settings,
            String token,
            Optional<LoopbackCertificates> certificates) {
        ConsulServers cluster =
                new ConsulServers(binary.require(), servers, settings, token, certificates);
        cluster.processes.begin(cluster.size(), cluster::awaitServing);
        return cluster;
    }

    @Override
    List<String> command(int agent, Path home) throws IOException {
        Path data = home.resolve("data");
        int expected = agent < servers ? servers : 0;
        String json =
                consul.configuration(
                        "server" + agent, data, ports.get(agent), expected, allSettings());
        return consul.line(Files.writeString(home.resolve("configuration.json"), json));
    }

    /** A low {@code session_ttl_min} lets leases expire within seconds. */
    private String allSettings() {
        String peers =
                ports.stream()
                        .map(each -> "\"127.0.0.1:" + each.serf() + "\"")
                        .collect(Collectors.joining(","));
        return ", \"retry_join\": [%s], \"retry_interval\": \"1s\""
                        .formatted(servers == 1 ? "" : peers)
                + certificates.map(this::tlsSettings).orElse("")
                + (settings.contains("session_ttl_min") ? "" : ", \"session_ttl_min\": \"500ms\"")
                + settings;
    }

    private String tlsSettings(LoopbackCertificates files) {
        String paths =
                "\"ca_file\": \"%s\", \"cert_file\": \"%s\", \"key_file\": \"%s\","
                        .formatted(files.authority(), files.server(), files.serverKey());
        return consul.hasTlsBlock()
                ? ", \"tls\": {\"https\": {" + paths + " \"verify_incoming\": true}}"
                : ", " + paths + " \"verify_incoming_https\": true";
    }

    /** Such as {@code Consul 1.7.3}. */
    public String version() {
        return "Consul " + consul.version();
    }

    /** The number of agents, including the client agent. */
    public int size() {
        return ports.size();
    }

    /** The agent that a member connects to: the client agent, or the only server. */
    public int agent() {
        return size() - 1;
    }

    /** {@code host:port} of an agent's HTTP API. */
    public String host(int agent) {
        return "127.0.0.1:" + ports.get(agent).http();
    }

    public InetSocketAddress address(int agent) {
        return new InetSocketAddress("127.0.0.1", ports.get(agent).http());
    }

    public int tlsPort() {
        return tlsPort;
    }

    public List<Long> serverPids() {
        return processes.pids().subList(0, servers);
    }

    /**
     * Waits until each agent accepts writes, and each server is a voter. Consul removes a server
     * that was down for long. Until that server votes again, another failure loses the quorum.
     */
    public void awaitServing() {
        IntStream.range(0, size()).forEach(this::awaitWrites);
        processes.await(0, "a Consul of " + servers + " voters", TIMEOUT, this::allServersVote);
    }

    private void awaitWrites(int agent) {
        Process process = processes.process(agent);
        processes.await(
                agent,
                "a Consul that accepts writes",
                TIMEOUT,
                () ->
                        !process.isAlive()
                                || tryRequest(agent, "PUT", "/v1/kv/serving", "x").isPresent());
        if (!process.isAlive()) {
            throw new IllegalStateException("Consul has exited: " + processes.log(agent));
        }
    }

    private boolean allServersVote() {
        String voters = tryRequest(0, "GET", "/v1/operator/raft/configuration", "").orElse("");
        return VOTER.matcher(voters).results().count() == servers;
    }

    /** Returns the response's body, or nothing if the request has failed. */
    private Optional<String> tryRequest(int agent, String method, String path, String body) {
        try {
            HttpResponse<String> response = send(agent, method, path, body);
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Sends a request to the first running agent. Returns the body, or throws unless it is 200. */
    public String api(String method, String path, String body) {
        int first =
                IntStream.range(0, size())
                        .filter(agent -> processes.process(agent).isAlive())
                        .findFirst()
                        .orElseThrow();
        HttpResponse<String> response = send(first, method, path, body);
        if (response.statusCode() != 200) {
            throw new IllegalStateException(
                    path + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    /** Sends a request over HTTP, with the management token if ACLs are enabled. */
    public HttpResponse<String> send(int agent, String method, String path, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + host(agent) + path))
                        .timeout(TIMEOUT)
                        .header("X-Consul-Token", token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
