package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.MemberSnapshots;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.conformance.memory.MemoryDcsProvider;
import io.matriarch.conformance.memory.MemoryStore;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A DCS in memory and members that restart instantly. The leader is pg1. Time does not pass. */
final class FakeCluster implements MemberApi, AutoCloseable {
    private static final Scope SCOPE = new Scope("/service/", "demo");

    /** What a member reports. */
    static final class Server {
        final Map<String, Object> pending = new TreeMap<>();
        String state = "running";
        long replayed = 100;
        int starts = 1;
        boolean applied = true;
        boolean failsToStart;
        boolean watchdogFailed;
        List<String> logicalSlots = List.of();
        Map<String, Object> tags = Map.of();
        String checkResult = "{}";
        int accessStatus = 200;

        Server pending(String parameter, int running, int configured) {
            pending.put(parameter, Map.of("old_value", "" + running, "new_value", "" + configured));
            return this;
        }
    }

    /** The restarts and switchovers that were carried out. */
    final List<String> actions = new ArrayList<>();

    final CtlSession session;
    Surroundings.Nap nap = duration -> {};
    int switchoverRefusals;

    private final MemoryStore store = new MemoryStore(Ticker.system());
    private final Map<String, Server> servers = new TreeMap<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private String leader;

    FakeCluster() {
        DcsConfig config =
                new DcsConfig(
                        SCOPE,
                        Optional.empty(),
                        new Section("memory", Map.of()),
                        DcsSettings.defaults(),
                        Ticker.system());
        Dcs dcs = new MemoryDcsProvider(store).open(config, hint -> {});
        ClusterStore keys =
                new ClusterStore(dcs, SCOPE, Ticker.system(), () -> Duration.ofSeconds(20));
        session =
                new CtlSession(
                        "demo",
                        budget -> new CtlSession.OpenStore(keys, dcs::close),
                        this,
                        new MemberSnapshots(this, SCOPE.path(), List.of()));
        put("config", "{'ttl':30}");
        List.of("pg1", "pg2", "pg3").forEach(name -> tags(name, "{}"));
        lead("pg1");
    }

    /** Writes a key. Single quotes stand for double quotes. */
    void put(String key, String json) {
        store.put(SCOPE, key, json.replace('\'', '"'));
    }

    void delete(String key) {
        store.delete(SCOPE, key);
    }

    void tags(String name, String json) {
        servers.putIfAbsent(name, new Server());
        server(name).tags = Json.object(json.replace('\'', '"'));
        put(
                "members/" + name,
                "{'api_url':'http://localhost/patroni','conn_url':'postgres://localhost/postgres','state':'running','replication_state':'streaming','matriarch_id':'%s','tags':%s}"
                        .formatted(name, json));
    }

    void lead(String name) {
        leader = name;
        put("leader", name);
    }

    Server server(String name) {
        return servers.get(name);
    }

    void pendingOnAll(String parameter, int running, int configured) {
        servers.values().forEach(server -> server.pending(parameter, running, configured));
    }

    Optional<MaintenanceRun> run() {
        return MaintenanceRunCodec.read(session.picture().view());
    }

    Surroundings surroundings(String input) {
        PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
        Console console =
                new Console(
                        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                        out,
                        out,
                        false);
        return new Surroundings(
                Surroundings.OWN_NAME,
                console,
                Map.of(),
                Clock.systemUTC(),
                Surroundings.ofNobody().sessions(),
                duration -> nap.take(duration));
    }

    MaintenanceRunner runner() {
        return new MaintenanceRunner(surroundings(""), session);
    }

    String output() {
        return output.toString(StandardCharsets.UTF_8);
    }

    @Override
    public synchronized RestResponse send(
            Member member,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            Duration limit) {
        Server server = server(member.name());
        return switch (method + " " + path) {
            case "GET /patroni" -> new RestResponse(200, Json.compact(status(member.name())));
            case "GET /config?applied=true" ->
                    new RestResponse(
                            200,
                            server.applied
                                    ? Json.compact(
                                            session.picture().view().config().orElse(Map.of()))
                                    : "{}");
            case "POST /config-check" -> new RestResponse(server.accessStatus, "not authenticated");
            case "POST /restart-check", "POST /login-check" ->
                    new RestResponse(200, server.checkResult);
            case "POST /restart" -> restart(member.name());
            case "POST /switchover" -> switchOver();
            default -> throw new AssertionError("unexpected request " + method + " " + path);
        };
    }

    private Map<String, Object> status(String name) {
        Server server = server(name);
        Map<String, Object> status = new HashMap<>();
        status.put(
                "matriarch",
                Map.of("election", Map.of("id", name, "logical_slots", server.logicalSlots)));
        status.put("state", server.state);
        status.put("postmaster_start_time", "start " + server.starts);
        status.put("server_version", 150018);
        status.put("watchdog_failed", server.watchdogFailed);
        status.put("tags", server.tags);
        status.put("pending_restart", !server.pending.isEmpty());
        status.put("pending_restart_reason", server.pending);
        if (name.equals(leader)) {
            status.put("xlog", Map.of("location", 100));
        } else {
            status.put("xlog", Map.of("replayed_location", server.replayed));
            status.put("replication_state", "streaming");
        }
        return status;
    }

    private RestResponse restart(String name) {
        actions.add("restart " + name);
        if (server(name).failsToStart) {
            server(name).state = "start failed";
            return new RestResponse(503, "restart failed");
        }
        start(name);
        return new RestResponse(200, "restarted successfully");
    }

    /** A standby keeps a higher max_connections for as long as the primary has it. */
    void start(String name) {
        Server server = server(name);
        boolean keeps =
                !name.equals(leader)
                        && !MemberStatus.ofKey(status(leader)).loweredLimits().isEmpty();
        server.pending.keySet().removeIf(key -> !(keeps && key.equals("max_connections")));
        server.state = "running";
        server.starts++;
    }

    private RestResponse switchOver() {
        if (switchoverRefusals-- > 0) {
            return new RestResponse(412, "no good candidates have been found");
        }
        String former = leader;
        actions.add("switchover");
        lead(former.equals("pg2") ? "pg3" : "pg2");
        start(former);
        return new RestResponse(200, "switched over");
    }

    @Override
    public RestResponse get(String url, String path, Duration limit) {
        throw new AssertionError("unexpected request " + path);
    }

    @Override
    public void close() {
        session.close();
    }

    /** Adds a site to the member key. */
    void site(String name, String site) {
        String key = session.picture().view().snapshot().members().get(name).text();
        put("members/" + name, "{'site':'" + site + "'," + key.substring(1));
    }
}
