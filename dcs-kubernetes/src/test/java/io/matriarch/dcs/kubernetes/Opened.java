package io.matriarch.dcs.kubernetes;

import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Section;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Opens the backend as a daemon does, with short times. */
final class Opened {
    private Opened() {}

    /** A section with what every test wants, and more. */
    static Map<String, Object> section(Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.putIfAbsent("labels", Map.of("application", "patroni"));
        return section;
    }

    static Dcs open(
            Surroundings around,
            Map<String, Object> section,
            Optional<String> name,
            DcsListener listener) {
        return open(around, section, name, Duration.ofSeconds(6), listener);
    }

    static Dcs open(
            Surroundings around,
            Map<String, Object> section,
            Optional<String> name,
            Duration ttl,
            DcsListener listener) {
        return Opening.open(
                new KubernetesProvider(around),
                new Section(KubernetesProvider.NAME, section(section)),
                name,
                Opening.settings(ttl),
                listener);
    }

    /** The way to a server of plain HTTP at this port of loopback. */
    static Wire wire(Path folder, int port) throws IOException {
        return new Wire(new Access(settings(), surroundings(folder, port)));
    }

    /** Of a process whose kubeconfig file names such a server. */
    static Surroundings surroundings(Path folder, int port) throws IOException {
        Path file = folder.resolve("config");
        Files.writeString(
                file,
                """
                apiVersion: v1
                kind: Config
                clusters: [{name: x, cluster: {server: "http://127.0.0.1:%d"}}]
                users: [{name: x, user: {token: x}}]
                contexts: [{name: x, context: {cluster: x, user: x}}]
                current-context: x
                """
                        .formatted(port));
        return new Surroundings(Map.of("KUBECONFIG", file.toString()), folder, folder);
    }

    /** Those of a section that has only what every test wants. */
    static KubernetesSettings settings() {
        return KubernetesSettings.of(
                new Section(KubernetesProvider.NAME, section(Map.of())), Opening.SCOPE.name());
    }

    static MemberEntry me(String name, String text, String role, String state) {
        return new MemberEntry(name, Value.of(text), role, state);
    }
}
