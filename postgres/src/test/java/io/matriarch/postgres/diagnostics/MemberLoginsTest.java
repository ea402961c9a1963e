package io.matriarch.postgres.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SyncState;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.server.ServerParts;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a member logs in to the others. Their ports only record that a connection came. */
class MemberLoginsTest {
    private final Map<String, ServerSocket> ports = new HashMap<>();
    private final Set<String> contacted = ConcurrentHashMap.newKeySet();
    private ServerParts parts;
    private MemberLogins logins;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        parts = ServerParts.of("a", directory, Map.of());
        logins = new MemberLogins(parts.installation, parts.dcs);
        listen("b");
        listen("c");
    }

    @AfterEach
    void stop() throws IOException {
        for (ServerSocket port : ports.values()) {
            port.close();
        }
    }

    @Test
    void aNewMemberCausesNoLoginToTheOthers() {
        assertThat(poll(Optional.of("b"), "b")).containsExactly("b");
        assertThat(poll(Optional.of("b"), "b", "c")).containsExactly("c");
        assertThat(poll(Optional.of("b"), "b")).isEmpty();
    }

    @Test
    void aFailoverCausesNoLogin() {
        assertThat(poll(Optional.of("b"), "b", "c")).containsExactlyInAnyOrder("b", "c");
        assertThat(poll(Optional.empty(), "c")).isEmpty();
        assertThat(poll(Optional.of("c"), "c")).isEmpty();
    }

    @Test
    void theFirstLoginWaitsForALeader() {
        assertThat(poll(Optional.empty(), "b", "c")).isEmpty();
        assertThat(poll(Optional.of("b"), "b", "c")).containsExactlyInAnyOrder("b", "c");
    }

    /** Returns the members that one poll connects to. */
    private Set<String> poll(Optional<String> leader, String... running) {
        SortedMap<String, Member> members = new TreeMap<>();
        for (String name : running) {
            String url = "postgres://127.0.0.1:" + ports.get(name).getLocalPort() + "/postgres";
            members.put(name, Node.member(name, url, Role.REPLICA, 1));
        }
        ClusterView view =
                new ClusterView(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        leader,
                        members,
                        Optional.empty(),
                        Optional.empty(),
                        SyncState.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        new ClusterStatus(Lsn.ZERO, Map.of(), List.of()),
                        Map.of(),
                        Snapshot.empty(0));
        parts.dcs.update(Optional.of(view), false);
        contacted.clear();
        logins.poll();
        return Set.copyOf(contacted);
    }

    private void listen(String member) throws IOException {
        ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ports.put(member, port);
        new Thread(() -> accept(member, port)).start();
    }

    private void accept(String member, ServerSocket port) {
        while (!port.isClosed()) {
            try {
                Socket client = port.accept();
                contacted.add(member);
                client.close();
            } catch (IOException e) {
                assertThat(port.isClosed()).as("%s", e).isTrue();
            }
        }
    }
}
