package io.matriarch.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.MemberWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A PostgreSQL server outside the cluster, for subscriptions. It is stopped with the lab. */
public final class SubscriberServer {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Lab lab;
    private final int port;

    public SubscriberServer(Lab lab) throws Exception {
        this.lab = lab;
        String data = lab.directory().resolve("subscriber").toString();
        Path programs = lab.binaries().postgres();
        List<String> initdb =
                List.of(
                        programs.resolve("initdb").toString(),
                        "--pgdata=" + data,
                        "--username=postgres",
                        "--encoding=UTF8",
                        "--auth=trust",
                        "--no-sync");
        assertThat(lab.startBeside(initdb, "subscriber.log").waitFor())
                .as("initdb; see subscriber.log")
                .isZero();
        port = LoopbackPorts.free(1).get(0);
        List<String> server =
                new ArrayList<>(List.of(programs.resolve("postgres").toString(), "-D", data));
        Map.of(
                        "port", Integer.toString(port),
                        "listen_addresses", "127.0.0.1",
                        "unix_socket_directories", "",
                        "wal_level", "logical",
                        "wal_retrieve_retry_interval", "500ms",
                        "wal_receiver_timeout", "5s")
                .forEach((name, value) -> server.add("--" + name + "=" + value));
        lab.startBeside(server, "subscriber.log");
        await("the subscriber's server")
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(
                        () -> {
                            connect().close();
                            return true;
                        });
    }

    /** A connection string that finds the primary among all members. */
    public static String addresses(Lab lab) {
        return "host=%s port=%s dbname=postgres user=postgres password=%s"
                .concat(" connect_timeout=2 target_session_attrs=read-write")
                .formatted(
                        each(lab, member -> "127.0.0.1"),
                        each(lab, member -> Integer.toString(member.publicPostgresPort())),
                        lab.password());
    }

    private static String each(Lab lab, Function<LabMember, String> part) {
        return lab.members().stream().map(part).collect(Collectors.joining(","));
    }

    public Connection connect() throws SQLException {
        return MemberWriter.connectPatiently(port, lab.password());
    }
}
