package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.postgres.os.FileTrees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The PostgreSQL servers that other units start at boot.
 *
 * @param patroni the configuration file with which Patroni starts at boot
 */
record OtherServers(String binDir, List<Server> atBoot, Optional<Path> patroni) {
    private static final Path SOCKETS = Path.of("/run/postgresql");
    private static final Pattern DEBIAN_CLUSTER =
            Pattern.compile("(?m)^(\\S+) +(\\S+) +(\\d+) +(\\S+) +\\S+ +(\\S+)");

    /**
     * @param debian it is in Debian's list of clusters, for which "systemctl disable" has no effect
     */
    record Server(Unit unit, Path data, String port, boolean debian) {
        String disable(String options) {
            return "systemctl %s %s%s".formatted(debian ? "mask" : "disable", options, unit.name());
        }

        boolean uses(Path directory) {
            return FileTrees.realPath(data).equals(FileTrees.realPath(directory));
        }
    }

    static OtherServers find(String binDir) throws IOException {
        List<Server> servers =
                new ArrayList<>(Program.exists("pg_lsclusters") ? debianClusters() : List.of());
        Optional<Path> patroni = Optional.empty();
        String enabled =
                Program.of(
                                "systemctl",
                                "list-unit-files",
                                "--state",
                                "enabled",
                                "--no-legend",
                                "postgresql*.service",
                                "patroni.service")
                        .run()
                        .output();
        for (String name : TextFiles.find("^(\\S+)\\.service ", enabled)) {
            Unit unit = new Unit(name);
            if (name.equals("patroni")) {
                patroni = patroniFile(unit);
                continue;
            }
            for (String data :
                    TextFiles.find("(?:^| )PGDATA=(\\S+)", unit.property("Environment"))) {
                String port =
                        Program.of(Program.in(binDir, "postgres"), "-C", "port", "-D", data)
                                .run()
                                .output();
                servers.add(new Server(unit, Path.of(data), port.strip(), false));
            }
        }
        return new OtherServers(binDir, servers, patroni);
    }

    private static List<Server> debianClusters() throws IOException {
        List<Server> servers = new ArrayList<>();
        for (MatchResult row :
                DEBIAN_CLUSTER
                        .matcher(Program.of("pg_lsclusters", "--no-header").run().output())
                        .results()
                        .toList()) {
            Unit unit = new Unit("postgresql@%s-%s".formatted(row.group(1), row.group(2)));
            String startConf =
                    TextFiles.read(
                            Path.of("/etc/postgresql", row.group(1), row.group(2), "start.conf"));
            if (startsAtBoot(
                    row.group(4),
                    unit.fileState(),
                    new Unit("postgresql").fileState(),
                    startConf)) {
                servers.add(new Server(unit, Path.of(row.group(5)), row.group(3), true));
            }
        }
        return servers;
    }

    /**
     * The common unit starts each cluster whose start.conf says auto, even if its unit is disabled.
     */
    static boolean startsAtBoot(
            String status, String ownUnit, String commonUnit, String startConf) {
        boolean auto = startConf.replaceAll("#.*|\\s", "").matches("(auto)?");
        return !status.contains("binaries_missing")
                && !ownUnit.equals("masked")
                && (ownUnit.equals("enabled") || commonUnit.equals("enabled") && auto);
    }

    /** Debian enables Patroni's unit, which does nothing without a configuration file. */
    private static Optional<Path> patroniFile(Unit unit) throws IOException {
        for (File dropIn :
                Objects.requireNonNullElse(
                        Unit.DIRECTORY.resolve("patroni.service.d").toFile().listFiles(),
                        new File[0])) {
            if (dropIn.getName().endsWith(".conf")
                    && !TextFiles.find(
                                    "^(AssertPathExists=!.*/matriarch.service)",
                                    TextFiles.read(dropIn.toPath()))
                            .isEmpty()) {
                return Optional.empty();
            }
        }
        return TextFiles.find("(/[^ ;]*\\.ya?ml)", unit.property("ExecStart")).stream()
                .findFirst()
                .map(Path::of)
                .filter(file -> file.toFile().length() > 0);
    }

    /** Reports those that take the member's port or data directory, now or at the next boot. */
    void report(Path data, long port, Report report) throws IOException {
        List<Server> onPort = new ArrayList<>();
        for (Server server : atBoot) {
            if (server.uses(data)) {
                // With --now, this would stop the member's own server.
                report.add(Fact.BOOT_CONFLICT, server.disable(""));
            } else if (server.port().equals("" + port)
                    && Files.exists(server.data().resolve("PG_VERSION"))) {
                onPort.add(server);
                report.add(
                        Fact.PORT_CONFLICT,
                        "the unit %s starts another PostgreSQL server on port %d at boot, and the member then cannot start; give that server another port, or run \"%s\""
                                .formatted(server.unit().name(), port, server.disable("--now ")));
            }
        }
        patroni.ifPresent(
                file ->
                        report.add(
                                Fact.WARNING,
                                "the unit patroni starts at boot with %s; unless it uses other ports and another data directory, run \"systemctl disable patroni\""
                                        .formatted(file)));
        List<String> lock =
                TextFiles.read(SOCKETS.resolve(".s.PGSQL." + port + ".lock")).lines().toList();
        if (lock.size() > 1
                && !FileTrees.realPath(Path.of(lock.get(1))).equals(FileTrees.realPath(data))
                && onPort.stream().noneMatch(server -> server.uses(Path.of(lock.get(1))))
                && Program.of(
                                Program.in(binDir, "pg_isready"),
                                "-q",
                                "-h",
                                SOCKETS.toString(),
                                "-p",
                                "" + port)
                        .run()
                        .ok()) {
            report.add(
                    Fact.PORT_CONFLICT,
                    "another PostgreSQL server uses port %d: process %s in %s; stop it, or give it another port"
                            .formatted(port, lock.get(0), lock.get(1)));
        }
    }
}
