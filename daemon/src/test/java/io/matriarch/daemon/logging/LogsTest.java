package io.matriarch.daemon.logging;

import static io.matriarch.daemon.Waits.awaitLogFiles;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import io.matriarch.engine.config.LogConfig;
import io.matriarch.engine.config.LogFormat;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.shell.HaMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LogsTest {
    @TempDir Path dir;

    @AfterEach
    void back() {
        Logs.early();
        awaitLogFiles();
    }

    @Test
    void linesLookLikeThePeers() throws Exception {
        Logs.apply(config(Map.of("patroni.ha", "DEBUG"), false));
        Logger own = LoggerFactory.getLogger("io.matriarch.engine.shell.X");
        own.debug("heard, because patroni.ha is named");
        LoggerFactory.getLogger("io.matriarch.daemon.X").debug("not heard");
        own.warn("no action. I am ({}), the leader with the lock", "pg1");
        Logs.early();
        awaitLogFiles();
        assertThat(Files.readAllLines(dir.resolve("patroni.log")))
                .hasSize(2)
                .allMatch(
                        line -> line.matches("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3} .*"))
                .anyMatch(
                        line ->
                                line.endsWith(
                                        " WARNING: no action. I am (pg1), the leader with the"
                                                + " lock"));
    }

    @Test
    void jsonLines() throws Exception {
        Logs.apply(config(Map.of(), true));
        LoggerFactory.getLogger("io.matriarch.X").error("a \"b\"", new IllegalStateException("c"));
        Logs.early();
        awaitLogFiles();
        assertThat(Files.readString(dir.resolve("patroni.log")))
                .startsWith("{\"asctime\": \"")
                .contains(
                        "\"levelname\": \"ERROR\", \"message\": \"a \\\"b\\\"\", \"exc_info\": \"")
                .hasLineCount(1);
    }

    /** What a member does is told when it changes, and each loop only if somebody wants that. */
    @Test
    void whatIsSaidAgainIsHeardOnlyIfAskedFor() throws Exception {
        Runnable said =
                () -> {
                    LoggerFactory.getLogger(HaMember.class).info("something new");
                    LoggerFactory.getLogger(HaMember.HEARTBEAT).info("no action. I am (pg1)");
                };
        assertThat(line("level: INFO", said)).endsWith(" INFO: something new\n");
        assertThat(line("deduplicate_heartbeat_logs: on", said))
                .doesNotContain("no action")
                .endsWith(" INFO: something new\n");
        assertThat(line("deduplicate_heartbeat_logs: off", said))
                .endsWith(" INFO: no action. I am (pg1)\n");
    }

    @Test
    void theLocationIsOurCodeAlsoIfTheJdkCallsTheLogger() throws Exception {
        Logger logger = LoggerFactory.getLogger("io.matriarch.X");
        Runnable logging =
                () -> {
                    List.of("list").forEach(logger::warn);
                    Optional.of("optional").ifPresent(logger::warn);
                    Stream.of("stream")
                            .flatMap(Stream::of)
                            .sorted()
                            .distinct()
                            .forEach(logger::warn);
                };
        assertThat(line("format: '%(pathname)s:%(lineno)d'", logging).lines())
                .hasSize(3)
                .allMatch(line -> line.matches("io/matriarch/daemon/logging/LogsTest.java:\\d+"));
    }

    private String line(String section, Runnable said) throws Exception {
        Path file = Files.writeString(dir.resolve("a.yml"), MEMBER.formatted(dir, section));
        Logs.apply(ConfigLoader.load(Optional.of(file), Map.of(), true).config().log());
        said.run();
        Logs.early();
        awaitLogFiles();
        return Files.readString(dir.resolve("patroni.log"));
    }

    private static final String MEMBER =
            """
            scope: demo
            name: a
            restapi: {listen: '127.0.0.1:8008'}
            etcd3: {hosts: 'h:2379'}
            postgresql: {listen: '127.0.0.1:5432', data_dir: /data}
            log: {dir: '%s', %s}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    format: '%(levelname)-8s %(name)s %(module)s: %(message)s' | WARNING  io.matriarch.X LogsTest: hello
                    format: '%(levelno)d [%(message)s]', dateformat: '%Y'      | 30 \\[hello]
                    format: '%(asctime)s', dateformat: '%Y-%m-%dT%H:%M%%'      | \\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d%
                    type: json, static_fields: {a: 1}, format: [message, levelname: level] | \\{"message": "hello", "level": "WARNING", "a": 1}
                    """)
    void aLineLooksAsItsFormatSays(String section, String expected) throws Exception {
        assertThat(line(section, () -> LoggerFactory.getLogger("io.matriarch.X").warn("hello")))
                .matches(expected + "\n");
    }

    @Test
    void everyAttributeHasAValue() throws Exception {
        String all =
                LogFormat.attributes().stream()
                        .map(name -> "%(" + name + ")s")
                        .collect(Collectors.joining(" "));
        assertThat(
                        line(
                                "format: '" + all + "'",
                                () -> LoggerFactory.getLogger("io.matriarch.X").warn("hello")))
                .contains("hello", "LogsTest.java", "io/matriarch/daemon/logging/", "MainProcess")
                .hasLineCount(1);
    }

    @Test
    void anExceptionIsOneLineButForLoggersThatAreDebugged() throws Exception {
        assertThat(
                        line(
                                "traceback_level: debug, loggers: {patroni.ha: DEBUG}",
                                () -> {
                                    IllegalStateException thrown = new IllegalStateException("why");
                                    LoggerFactory.getLogger("io.matriarch.X").error("one", thrown);
                                    LoggerFactory.getLogger("io.matriarch.engine.X")
                                            .error("two", thrown);
                                }))
                .contains(" ERROR: one, DETAIL: 'why'\n", " ERROR: two\njava.lang.IllegalState")
                .containsOnlyOnce("IllegalStateException: why");
    }

    @Test
    void theFileHasTheRightsThatAreAskedFor() throws Exception {
        line("mode: 0604", () -> LoggerFactory.getLogger("io.matriarch.X").warn("hello"));
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(dir.resolve("patroni.log"))))
                .isEqualTo("rw----r--");
    }

    /**
     * While a store does not answer, its backend says so; its library would several times a second.
     */
    @Test
    void clientsOfStoresAreHeardWhenTheyFailOrAreNamed() throws Exception {
        String retry = "Session 0x0, Closing socket connection. Attempting reconnect";
        for (String client :
                new String[] {
                    "io.etcd.jetcd.impl.WatchImpl",
                    "io.grpc.internal.ClientCallImpl",
                    "org.apache.ratis.server.impl.LeaderElection",
                    "org.apache.zookeeper.ClientCnxn",
                    "org.apache.curator.ConnectionState"
                }) {
            Logs.apply(config(Map.of(), false));
            LoggerFactory.getLogger(client).warn(retry);
            LoggerFactory.getLogger(client).error("failed: {}", client);
        }
        Logs.apply(config(Map.of("org.apache.zookeeper", "INFO"), false));
        LoggerFactory.getLogger("org.apache.zookeeper.ClientCnxn").warn("asked for: {}", retry);
        Logs.early();
        awaitLogFiles();
        assertThat(Files.readAllLines(dir.resolve("patroni.log")))
                .hasSize(6)
                .filteredOn(line -> line.contains(retry))
                .singleElement()
                .asString()
                .contains("WARNING: asked for");
    }

    @Test
    void oneKindOfExceptionOfOneLibraryIsHeldBack() {
        Unheard unheard = new Unheard("org.apache", IllegalStateException.class.getName());
        unheard.start();
        assertThat(unheard.decide(event("org.apache.X", new IllegalStateException("closing"))))
                .isEqualTo(FilterReply.DENY);
        assertThat(unheard.decide(event("org.apache.X", new IllegalArgumentException("other"))))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(unheard.decide(event("io.matriarch.X", new IllegalStateException("ours"))))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(unheard.decide(event("org.apache.X", null))).isEqualTo(FilterReply.NEUTRAL);
    }

    private static LoggingEvent event(String logger, Throwable thrown) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        return new LoggingEvent(
                "LogsTest", context.getLogger(logger), Level.ERROR, "failed", thrown, null);
    }

    private LogConfig config(Map<String, String> loggers, boolean json) {
        return new LogConfig("INFO", loggers, Optional.of(dir.toString()), 1_000_000, 4, json);
    }
}
