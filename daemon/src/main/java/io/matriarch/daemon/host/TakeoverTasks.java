package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.engine.host.TakeoverRequest;
import io.matriarch.postgres.bootstrap.StoredDatabase;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out the requests that make an existing server the first member. None stops that server.
 */
record TakeoverTasks(NodeFiles files, Report report) {
    private static final String SUPERUSER = "postgres";
    private static final List<String> SOCKET_DIRECTORIES = List.of("/run/postgresql", "/tmp");
    private static final Unit WITNESS = new Unit("matriarch-takeover-witness.service");
    private static final Duration DCS_LIMIT = Duration.ofSeconds(45);

    /**
     * When the daemon restarts the server, its former unit sees the old process exit. It must then
     * neither stop the new process nor start another one.
     */
    private static final String DROP_IN = "[Service]\nExecStop=\nExecStopPost=\nRestart=no\n";

    void run(TakeoverRequest request) throws IOException {
        switch (request) {
            case TakeoverRequest.DescribeServer(long port) -> describe(port);
            case TakeoverRequest.CheckTablespaces(var directories) -> checkTablespaces(directories);
            case TakeoverRequest.CreateTablespaces(var directories) -> {
                for (String directory : directories) {
                    TextFiles.createDirectory(Path.of(directory).getParent());
                    Program.of(
                                    "install",
                                    "-d",
                                    "-m",
                                    "700",
                                    "-o",
                                    Unit.DAEMON.property("User"),
                                    directory)
                            .output();
                }
            }
            case TakeoverRequest.Prepare(var contents) -> {
                files.write(Marker.TAKEOVER, "");
                Unit.DAEMON.control("disable");
                files.install(contents, true);
            }
            case TakeoverRequest.CheckDcs(boolean witness) -> checkDcs(witness);
            case TakeoverRequest.StartDaemon(var postgres) -> startDaemon(postgres);
        }
    }

    private void describe(long port) throws IOException {
        String sockets =
                SOCKET_DIRECTORIES.stream()
                        .filter(directory -> Files.exists(Path.of(directory, ".s.PGSQL." + port)))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "no PostgreSQL server has a socket for port %d in %s; start the server, or name its port"
                                                        .formatted(
                                                                port,
                                                                String.join(
                                                                        " or ",
                                                                        SOCKET_DIRECTORIES))));
        String dsn = "host=%s port=%d user=%s dbname=postgres".formatted(sockets, port, SUPERUSER);
        Program.Result result =
                Program.of("matriarch", "--generate-config", "--dsn", dsn).as(SUPERUSER).run();
        if (!result.ok()) {
            throw new IOException(
                    "could not read the server's settings as the user postgres, which needs the rule \"local all postgres peer\" first in pg_hba.conf: "
                            + result.errors().replaceFirst("; specify the server.*", ""));
        }
        report.add(Fact.CONFIG, result.output());
    }

    private void checkTablespaces(List<String> directories) throws IOException {
        String user = Unit.DAEMON.property("User");
        for (String name : directories) {
            Path directory = Path.of(name);
            if (Files.notExists(directory)) {
                report.add(Fact.MISSING, name);
            } else if (PostgresChecks.unwritable(directory, user).isPresent()) {
                report.add(
                        Fact.ERROR,
                        "the user %s cannot write to the tablespace directory %s; give it to that user"
                                .formatted(user, name));
            }
        }
    }

    private void checkDcs(boolean witness) throws IOException {
        String config = files.config().toString();
        if (witness) {
            // It ends by itself if this agent is killed.
            stopWitness();
            Program.of(
                            "systemd-run",
                            "--quiet",
                            "--collect",
                            "--unit",
                            WITNESS.name(),
                            "--uid",
                            Unit.DAEMON.property("User"))
                    .with(
                            List.of(
                                    "-p",
                                    "StateDirectory=matriarch",
                                    "-p",
                                    "StateDirectoryMode=0700",
                                    "-p",
                                    "RuntimeMaxSec=300"))
                    .with(List.of("matriarch", "witness", config))
                    .output();
        }
        try {
            long deadline = System.nanoTime() + DCS_LIMIT.toNanos();
            Program.Result list;
            while (!(list = Program.of("matriarchctl", "-c", config, "--members", "", "list").run())
                    .ok()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            "could not read the DCS from this host, so the server was left as it is; check the firewall: "
                                    + list.errors());
                }
                Program.sleep(Duration.ofSeconds(1));
            }
        } finally {
            stopWitness();
        }
    }

    private static void stopWitness() throws IOException {
        if (WITNESS.mainPid().isPresent()) {
            WITNESS.control("stop");
        }
    }

    /** The daemon is enabled first, so that some unit starts the server after a power failure. */
    private void startDaemon(MemberRequest.Postgres postgres) throws IOException {
        Path data = Path.of(postgres.dataDir());
        List<Unit> units =
                OtherServers.find(postgres.binDir()).atBoot().stream()
                        .filter(it -> it.uses(data))
                        .map(OtherServers.Server::unit)
                        .toList();
        Optional<Path> startConf = new StoredDatabase(data).debianStartFile();
        String startMode = startConf.isPresent() ? TextFiles.read(startConf.get()) : "";
        List<Unit> disabled = new ArrayList<>();
        boolean repeated = Unit.DAEMON.fileState().equals("enabled");
        Unit.DAEMON.control("enable");
        try {
            if (startConf.isPresent()) {
                Files.writeString(startConf.get(), "# Matriarch starts this server.\nmanual\n");
                Files.setPosixFilePermissions(
                        startConf.get(), PosixFilePermissions.fromString(TextFiles.PUBLIC));
            }
            for (Unit unit : units) {
                TextFiles.write(dropIn(unit), DROP_IN, TextFiles.PUBLIC);
                if (unit.fileState().equals("enabled")) {
                    unit.control("disable");
                    disabled.add(unit);
                }
            }
            Unit.reloadAll();
            Unit.DAEMON.launch("start");
        } catch (IOException e) {
            if (repeated) {
                // An earlier run has turned the former unit off, so the daemon must stay enabled.
                throw e;
            }
            if (startConf.isPresent()) {
                Files.writeString(startConf.get(), startMode);
            }
            giveBack(units, disabled);
            throw new IOException(ErrorText.of(e) + "; the server keeps its former unit", e);
        }
    }

    private static void giveBack(List<Unit> units, List<Unit> disabled) throws IOException {
        for (Unit unit : units) {
            Files.deleteIfExists(dropIn(unit));
        }
        for (Unit unit : disabled) {
            unit.control("enable");
        }
        Unit.DAEMON.control("disable", "--now");
    }

    /** It lasts until the next boot. */
    private static Path dropIn(Unit unit) {
        return Path.of("/run/systemd/system", unit.name() + ".service.d", "matriarch.conf");
    }
}
