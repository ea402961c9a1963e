package io.matriarch.cli;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.SnapshotDocument;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Lists a cluster that there is not, as a member that is played here tells it. The launcher has
 * Java note which classes that takes, and makes the archive of them with which the tool starts
 * faster. Nothing of the operator's is read or asked.
 */
final class Warmup {
    private static final String MEMBER =
            "{\"conn_url\":\"postgres://%s:5432/postgres\",\"api_url\":\"http://%s:8008/patroni\","
                    + "\"state\":\"running\",\"role\":\"%s\",\"version\":\"4.1.4\","
                    + "\"tags\":{\"clonefrom\":true},\"timeline\":1,\"xlog_location\":67108960,"
                    + "\"receive_lsn\":67108960,\"replay_lsn\":67108960}";

    private Warmup() {}

    /** Ends with 0 if the listing worked. */
    public static void main(String[] arguments) throws IOException {
        Path file = Files.createTempFile("matriarchctl-", ".yml");
        int code;
        try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    file,
                    "scope: rehearsal\nctl:\n  members: ['127.0.0.1:"
                            + member.getLocalPort()
                            + "']\n");
            Thread thread = new Thread(() -> play(member), "member");
            thread.setDaemon(true);
            thread.start();
            code = list(file);
        } finally {
            Files.delete(file);
        }
        System.exit(code);
    }

    private static int list(Path file) {
        return Ctl.run(Surroundings.ofNobody(), "-c", file.toString(), "list");
    }

    private static void play(ServerSocket member) {
        String body =
                DocumentCodec.text(new SnapshotDocument("/service/rehearsal", true, 0, entries()));
        try (Socket client = member.accept()) {
            BufferedReader request =
                    new BufferedReader(
                            new InputStreamReader(
                                    client.getInputStream(), StandardCharsets.US_ASCII));
            String line = request.readLine();
            while (line != null && !line.isEmpty()) {
                line = request.readLine();
            }
            String head =
                    "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n"
                            + "Content-Length: "
                            + body.length()
                            + "\r\n\r\n";
            client.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // The listing fails then, and its exit code tells the launcher.
            return;
        }
    }

    private static Map<String, Object> entries() {
        return Map.of(
                "initialize",
                "7711187191231420287",
                "config",
                "{\"ttl\":30,\"postgresql\":{\"parameters\":{\"max_connections\":100}}}",
                "leader",
                "one",
                "status",
                "{\"optime\":67108960}",
                "members/one",
                MEMBER.formatted("one", "one", "primary"),
                "members/two",
                MEMBER.formatted("two", "two", "replica"));
    }
}
