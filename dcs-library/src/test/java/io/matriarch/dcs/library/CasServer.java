package io.matriarch.dcs.library;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.StoreControl;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.dcs.library.CasStore.Versioned;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The weakest store that the library supports, behind a TCP port so that the conformance suite can
 * delay and drop its packets. It applies a request however late it arrives.
 */
final class CasServer implements StoreControl {
    private static final Logger LOG = LoggerFactory.getLogger(CasServer.class);
    private static final String PASSWORD = "right";

    private final MemoryCasStore store = new MemoryCasStore();
    private final int port = LoopbackPorts.free(1).get(0);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> thawed = CompletableFuture.completedFuture(null);
    private volatile boolean quorum = true;
    private ServerSocket listener;
    private CompletableFuture<Void> stopped;

    Section section() {
        return new Section("cas", Map.of("hosts", "127.0.0.1:" + port, "password", PASSWORD));
    }

    @Override
    public Set<Ability> abilities() {
        return EnumSet.complementOf(EnumSet.of(Ability.FORGET_HISTORY));
    }

    @Override
    public void start() {
        try {
            listener = new ServerSocket(port, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        stopped = CompletableFuture.runAsync(this::accept, CasServer::background);
    }

    private static void background(Runnable task) {
        Thread thread = new Thread(task, "cas-server");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                sockets.add(socket);
                background(() -> serve(socket));
            }
        } catch (IOException e) {
            LOG.debug("stopped listening: {}", e.getMessage());
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            CasConnection connection = new CasConnection(socket);
            while (true) {
                List<String> request = connection.receive();
                thawed.join();
                connection.send(respond(request));
            }
        } catch (IOException e) {
            LOG.debug("a connection ended: {}", e.getMessage());
        } finally {
            sockets.remove(socket);
        }
    }

    /** A request has a password and a key. A write also has the expected version and a value. */
    private List<String> respond(List<String> request) {
        if (!request.get(0).equals(PASSWORD)) {
            return List.of("denied");
        }
        String key = request.get(1);
        if (request.size() == 2) {
            synchronized (store) {
                Versioned found = store.values.get(key);
                return found == null
                        ? List.of("missing")
                        : List.of("found", found.value(), found.version());
            }
        }
        Optional<String> expected = Optional.of(request.get(2)).filter(text -> !text.isEmpty());
        return List.of(quorum ? "" + store.apply(key, expected, request.get(3)) : "error");
    }

    @Override
    public void stop() {
        try {
            listener.close();
            stopped.join();
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void freeze() {
        thawed = new CompletableFuture<>();
    }

    @Override
    public void thaw() {
        thawed.complete(null);
    }

    @Override
    public void loseQuorum() {
        quorum = false;
    }

    @Override
    public void regainQuorum() {
        quorum = true;
    }

    @Override
    public Link link() {
        return Link.through(new CasProvider(), section()).orElseThrow();
    }

    @Override
    public void endSession(String session) {
        synchronized (store) {
            for (String key : List.copyOf(store.values.keySet())) {
                if (store.document(key).sessions.containsKey(session)) {
                    edit(key, draft -> draft.endSession(session));
                }
            }
        }
    }

    @Override
    public int countSessions() {
        synchronized (store) {
            return store.values.keySet().stream()
                    .mapToInt(key -> store.document(key).sessions.size())
                    .sum();
        }
    }

    @Override
    public void plant(Scope scope, String key, String text) {
        edit(scope.path(), draft -> draft.put(key, text));
    }

    private void edit(String key, Consumer<Document> change) {
        synchronized (store) {
            Document draft = store.document(key).next(Transactions.randomId());
            change.accept(draft);
            Optional<String> version =
                    Optional.ofNullable(store.values.get(key)).map(Versioned::version);
            store.apply(key, version, DocumentFormat.encode(draft));
        }
    }

    @Override
    public Section badCredentials() {
        return section().with("password", "wrong");
    }
}
