package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.matriarch.conformance.DcsConformance;
import io.matriarch.conformance.Link;
import io.matriarch.conformance.LocalServers;
import io.matriarch.conformance.StoreControl;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.conformance.server.ServerProcesses;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The embedded Raft of release 602306fa lost the lease if its leader was half reachable or had a
 * slow disk. The conformance rules A1 and A2 must find that.
 */
@Tag("long")
@Tag("real")
class ReleasedRaftTest {
    private static ServerProcesses voters;
    private static DcsProvider provider;
    private static Section section;

    @BeforeAll
    static void start() throws Exception {
        Path release = OldRelease.FOURTH.home();
        List<String> addresses =
                LoopbackPorts.free(3).stream().map(port -> "127.0.0.1:" + port).toList();
        section = new Section("raft", Map.of("partner_addrs", addresses));
        ClassLoader loader = plugInLoader(release.resolve("dcs/raft"));
        provider =
                (DcsProvider)
                        loader.loadClass("io.matriarch.dcs.raft.RaftProvider")
                                .getConstructor()
                                .newInstance();
        voters =
                new ServerProcesses(
                        "old-raft",
                        (voter, home) -> {
                            List<String> partners = new ArrayList<>(addresses);
                            String yaml =
                                    "{scope: demo, name: voter%d, raft: {self_addr: '%s', partner_addrs: '%s', data_dir: '%s'}}"
                                            .formatted(
                                                    voter,
                                                    partners.remove(voter),
                                                    String.join(",", partners),
                                                    home);
                            Path file = Files.writeString(home.resolve("witness.yml"), yaml);
                            return List.of(
                                    "env",
                                    "MATRIARCH_ARCHIVE=no",
                                    release + "/bin/matriarch",
                                    "witness",
                                    file.toString());
                        });
        voters.begin(
                3,
                () ->
                        IntStream.range(0, 3)
                                .forEach(
                                        voter ->
                                                voters.await(
                                                        voter,
                                                        "started",
                                                        Duration.ofMinutes(3),
                                                        () ->
                                                                voters.log(voter)
                                                                        .contains(
                                                                                "embedded Raft started"))));
    }

    /** Like the daemon's: it shares only the SPI and the logging API. */
    private static URLClassLoader plugInLoader(Path directory) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                boolean shared =
                        name.startsWith("io.matriarch.spi.") || name.startsWith("org.slf4j.");
                return shared ? Class.forName(name) : super.findClass(name);
            }
        };
    }

    @AfterAll
    static void stop() {
        if (voters != null) {
            voters.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "A1_callsSucceedWhileOneServerIsHalfReachable",
                "A2_callsSucceedWhileOneServerRepliesSlowly",
                "A2_callsSucceedWhileOneServerHasASlowDisk"
            })
    void doesNotKeep(String test) {
        List<Throwable> thrown = new ArrayList<>();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(Suite.class, test))
                                .build(),
                        new TestExecutionListener() {
                            @Override
                            public void executionFinished(
                                    TestIdentifier finished, TestExecutionResult result) {
                                result.getThrowable().ifPresent(thrown::add);
                            }
                        });

        assertThat(thrown).singleElement().isInstanceOf(NotKept.class);
    }

    static class Suite extends DcsConformance implements StoreControl, LocalServers {
        @Override
        protected DcsProvider provider() {
            return provider;
        }

        @Override
        protected Section section() {
            return section;
        }

        @Override
        protected StoreControl control() {
            return this;
        }

        @Override
        protected String reportName() {
            return "raft-602306fa";
        }

        @Override
        public Set<Ability> abilities() {
            return Set.of(Ability.LINK);
        }

        @Override
        public Link link() {
            return Link.through(provider, section).orElseThrow();
        }

        @Override
        public List<Long> serverPids() {
            return voters.pids();
        }
    }
}
