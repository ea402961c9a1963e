package io.matriarch.daemon.http;

import com.sun.net.httpserver.HttpExchange;
import io.matriarch.engine.codec.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The REST API of another member, with responses that the test sets. JSON has single quotes. */
final class StubMember implements AutoCloseable {
    final List<String> requests = new CopyOnWriteArrayList<>();
    volatile String status = "{'state': 'running', 'role': 'replica', 'matriarch': {}}";
    volatile String journal = "{'changes': []}";

    /** If set, requests get no response. */
    volatile boolean hangs;

    private final String name;
    private final com.sun.net.httpserver.HttpServer server;

    StubMember(String name) throws IOException {
        this.name = name;
        server =
                com.sun.net.httpserver.HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        requests.add(path);
        if (hangs) {
            return;
        }
        String json = path.equals("/patroni") ? status : journal;
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/patroni";
    }

    /** Writes the member key. */
    void join(Api api, Map<String, Object> tags) {
        Map<String, Object> key = new LinkedHashMap<>();
        key.put("conn_url", "postgres://127.0.0.1:5432/postgres");
        key.put("api_url", url());
        key.put("state", "running");
        key.put("role", "replica");
        key.put("timeline", 1);
        key.put("tags", tags);
        api.put("members/" + name, Json.compact(key)).seen();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
