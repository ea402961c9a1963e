package io.matriarch.dcs.library;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.UnaryOperator;

/** A plug-in for {@link CasServer}, which uses only the library's public API. */
public final class CasProvider implements DcsProvider {
    @Override
    public String name() {
        return "cas";
    }

    @Override
    public Dcs open(DcsConfig config, DcsListener listener) {
        InetSocketAddress server = Hosts.parse(config.section(), "hosts").get(0);
        String password = config.section().text("password").orElseThrow();
        return CasDcs.open(
                new Client(server, password, new ConcurrentLinkedDeque<>()), config, listener);
    }

    @Override
    public Optional<Section> rerouted(Section section, UnaryOperator<InetSocketAddress> proxy) {
        return Optional.of(Hosts.rerouted(section, "hosts", proxy));
    }

    private record Client(InetSocketAddress server, String password, Deque<CasConnection> idle)
            implements CasStore {
        @Override
        public Optional<Versioned> read(String key, Deadline deadline) throws IOException {
            List<String> reply = request(List.of(password, key), deadline);
            return reply.get(0).equals("found")
                    ? Optional.of(new Versioned(reply.get(1), reply.get(2)))
                    : Optional.empty();
        }

        @Override
        public boolean compareAndSet(
                String key, Optional<Versioned> expected, String value, Deadline deadline)
                throws IOException {
            String version = expected.map(Versioned::version).orElse("");
            return request(List.of(password, key, version, value), deadline).get(0).equals("true");
        }

        private List<String> request(List<String> message, Deadline deadline) throws IOException {
            CasConnection connection = idle.poll();
            if (connection == null) {
                connection =
                        new CasConnection(new Socket(server.getHostString(), server.getPort()));
            }
            List<String> reply;
            try {
                connection.socket.setSoTimeout((int) deadline.remaining().toMillis() + 1);
                connection.send(message);
                reply = connection.receive();
            } catch (IOException e) {
                connection.socket.close();
                close();
                throw e;
            }
            idle.push(connection);
            return switch (reply.get(0)) {
                case "denied" -> throw new DcsException.Misconfigured("cas.password is wrong");
                case "error" -> throw new IOException("the server has no quorum");
                default -> reply;
            };
        }

        @Override
        public void close() throws IOException {
            for (CasConnection each = idle.poll(); each != null; each = idle.poll()) {
                each.socket.close();
            }
        }
    }
}
