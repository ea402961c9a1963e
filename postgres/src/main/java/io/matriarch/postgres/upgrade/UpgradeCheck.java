package io.matriarch.postgres.upgrade;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.PostmasterFile;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds everything on this member that would make a major upgrade fail. It creates an empty cluster
 * of the new version beside the data directory, and deletes it again.
 */
final class UpgradeCheck {
    private static final List<String> PROGRAMS =
            List.of(
                    "postgres",
                    "initdb",
                    "pg_upgrade",
                    "pg_ctl",
                    "pg_controldata",
                    "pg_resetwal",
                    "pg_dump",
                    "pg_dumpall",
                    "pg_restore",
                    "psql",
                    "vacuumdb",
                    "pg_basebackup",
                    "pg_rewind");

    /** The size of {@code sun_path} on Linux, without the final zero. */
    private static final int MAX_SOCKET_PATH = 107;

    /** An empty cluster, and the WAL that pg_upgrade writes for a small schema. */
    private static final long BASE_SPACE = 200L << 20;

    private final Instance instance;
    private final UpgradeDirectory directory;
    private final Path binDir;
    private final UpgradeTools tools;
    private final List<String> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    UpgradeCheck(
            Instance instance, UpgradeDirectory directory, Path binDir, Cancellation cancellation) {
        this.instance = instance;
        this.directory = directory;
        this.binDir = binDir;
        Path scratch =
                directory.data().resolveSibling(FileTree.name(directory.data()) + ".upgrade-check");
        this.tools = new UpgradeTools(instance, scratch, cancellation);
    }

    /** One check. Its failure is an obstacle, and does not keep the other checks from running. */
    private interface Check {
        void run() throws IOException, SQLException;
    }

    private boolean passes(String subject, Check check) {
        try {
            check.run();
            return true;
        } catch (IOException | SQLException e) {
            obstacles.add(subject + ErrorText.of(e));
            return false;
        }
    }

    UpgradeFindings run(UpgradeCluster cluster, String leader, boolean dropLogicalSlots)
            throws IOException {
        boolean leads = leader.equals(instance.setup().memberName());
        int from = instance.directory().major();
        int to = newVersion(from);
        if (!leads) {
            passes("cannot download files from the leader: ", () -> cluster.checkAccess(leader));
        }
        tools.endLeftovers();
        DataDirectory.deleteTree(tools.directory());
        boolean usable =
                passes(
                                "cannot create a directory beside the data directory: ",
                                () -> FileTree.createPrivate(tools.directory()))
                        && passes("", this::checkPaths);
        try {
            passes("", () -> checkLinks(to));
            passes("", directory::requireOwnership);
            passes(
                    "could not query PostgreSQL: ",
                    () -> checkServer(leads, dropLogicalSlots, usable ? to : 0));
        } finally {
            tools.endLeftovers();
            DataDirectory.deleteTree(tools.directory());
        }
        boolean checksums = !"0".equals(instance.control().get(StandbyConversion.CHECKSUMS));
        return new UpgradeFindings(from, to, checksums, obstacles, notes);
    }

    /** Zero if the binaries cannot be used. */
    private int newVersion(int from) throws IOException {
        if (!instance.config().binNames().isEmpty()) {
            obstacles.add(
                    "postgresql.bin_name is set, but pg_upgrade needs the standard names of the programs");
        }
        List<String> missing =
                PROGRAMS.stream()
                        .filter(name -> !Files.isExecutable(binDir.resolve(name)))
                        .toList();
        if (!missing.isEmpty()) {
            obstacles.add(
                    "directory \"%s\" lacks %s; install the new PostgreSQL version there"
                            .formatted(
                                    binDir,
                                    missing.equals(PROGRAMS)
                                            ? "the PostgreSQL programs"
                                            : String.join(", ", missing)));
            return 0;
        }
        Commands.Result version =
                instance.commands()
                        .run(
                                List.of(binDir.resolve("postgres").toString(), "--version"),
                                Map.of(),
                                Duration.ofSeconds(30));
        int to = DataDirectory.majorIn(version.output()).orElse(0);
        if (to <= from) {
            obstacles.add(
                    "directory \"%s\" has no later major version than %d: %s"
                            .formatted(binDir, from, version.lastLine()));
            return 0;
        }
        return to;
    }

    private void checkPaths() throws IOException {
        // pg_upgrade puts paths into shell commands without escaping these characters.
        for (Path path : List.of(directory.data(), binDir)) {
            if (path.toString().matches("(?s).*[\"'$`\\\\,\\n].*")) {
                throw new IOException(
                        "pg_upgrade cannot use the path \""
                                + path
                                + "\", which contains a quote, a backslash, a comma or a dollar sign");
            }
        }
        if (NewCluster.socketIn(tools.directory())
                        .toString()
                        .getBytes(StandardCharsets.UTF_8)
                        .length
                > MAX_SOCKET_PATH) {
            throw new IOException(
                    "the path of the data directory is too long for a Unix socket beside it");
        }
        try {
            Files.createLink(
                    tools.directory().resolve("link"), directory.data().resolve("PG_VERSION"));
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot create hard links beside the data directory: "
                            + ErrorText.of(e)
                            + "; if it is a mount point, move the data into a subdirectory",
                    e);
        }
    }

    private void checkLinks(int to) throws IOException {
        Path data = directory.data();
        List<Path> links = new ArrayList<>(FileTree.entries(data.resolve("pg_tblspc")));
        if (FileTree.separateWal(data).isPresent()) {
            links.add(data.resolve("pg_wal"));
        }
        for (Path link : links) {
            if (!Files.isSymbolicLink(link)
                    || !Files.readSymbolicLink(link).isAbsolute()
                    || link.toRealPath().startsWith(data)) {
                obstacles.add(
                        "\""
                                + link
                                + "\" must be a symbolic link with an absolute target outside the data directory");
            }
        }
        if (new DataDirectory(Path.of(instance.config().pgpass())).realPath().startsWith(data)) {
            obstacles.add("postgresql.pgpass must be outside the data directory");
        }
        for (String point : MountPoints.inside(data)) {
            obstacles.add(
                    "\"%s\" is a mount point inside the data directory; mount it elsewhere, and link to it"
                            .formatted(point));
        }
        if (Files.isSymbolicLink(data.resolve("base"))) {
            obstacles.add("\"" + data.resolve("base") + "\" must not be a symbolic link");
        }
        for (Path taken : FileTree.tablespaceDirectories(data, to)) {
            obstacles.add(
                    "tablespace directory \""
                            + taken.toRealPath()
                            + "\" already exists; remove it if no other cluster uses it");
        }
    }

    private void checkServer(boolean leads, boolean dropLogicalSlots, int to)
            throws IOException, SQLException {
        ServerInventory inventory = new ServerInventory(instance, obstacles, notes);
        ServerProfile profile;
        Path hba;
        try (Connection server =
                Sql.unhurried(Addresses.local(instance.config(), instance.config().superuser()))) {
            profile = ServerProfile.of(server, to);
            hba = Path.of(ServerProfile.column(server, "SHOW hba_file").get(0));
            inventory.checkReplication(server, leads);
            inventory.checkArchiving(server, profile);
            if (leads) {
                inventory.checkLogicalReplication(server, dropLogicalSlots);
            }
            inventory.readDatabases(server);
        }
        if (to == 0) {
            return;
        }
        passes(
                "could not determine the free disk space: ",
                () -> checkSpace(inventory.catalogBytes()));
        passes("", () -> checkParameters(to));
        Path data = tools.directory().resolve("new");
        NewCluster cluster = new NewCluster(tools, binDir, data, profile);
        if (!passes("", cluster::initdb)) {
            return;
        }
        boolean starts = passes("", () -> cluster.withServer(inventory::checkExtensions));
        // A missing preloaded library must not hide the other obstacles.
        NewCluster working =
                starts ? cluster : new NewCluster(tools, binDir, data, profile.withoutLibraries());
        if (!starts && !passes("", () -> working.withServer(inventory::checkExtensions))) {
            return;
        }
        passes("the new version rejects pg_hba.conf: ", () -> working.tryHbaFile(hba));
        if (leads) {
            checkWithPgUpgrade(working, profile);
        }
    }

    private void checkSpace(long catalogBytes) throws IOException {
        Path data = directory.data();
        long transactions =
                FileTree.size(data.resolve("pg_xact"))
                        + FileTree.size(data.resolve("pg_multixact"));
        // The copies are needed for the new cluster, for the package, and for the WAL or the dump.
        Map<Path, Long> needed =
                new TreeMap<>(Map.of(data, BASE_SPACE + 3 * catalogBytes + 2 * transactions));
        FileTree.separateWal(data).ifPresent(wal -> needed.put(wal, BASE_SPACE));
        for (Map.Entry<Path, Long> place : needed.entrySet()) {
            long free = place.getKey().toFile().getUsableSpace();
            if (free < place.getValue()) {
                obstacles.add(
                        "the file system of \"%s\" has %d MB free, but the upgrade needs about %d MB"
                                .formatted(place.getKey(), free >> 20, place.getValue() >> 20));
            }
        }
    }

    /**
     * The daemon leaves out its own parameters that a version lacks, but not those of the files.
     */
    private void checkParameters(int to) throws IOException {
        PostgresConfig config = instance.configured();
        Path included =
                Path.of(config.configDir())
                        .resolve(
                                config.customConf().orElse(config.configBaseName() + ".base.conf"));
        Commands.Result result =
                tools.attempt(
                        binDir.resolve("postgres"),
                        List.of(
                                "-D",
                                directory.data().toString(),
                                "--config-file=" + included,
                                "--lc_messages=C",
                                "-C",
                                "port"),
                        Map.of());
        if (!result.ok()) {
            obstacles.add(
                    "PostgreSQL %d rejects the configuration files: %s"
                            .formatted(to, UpgradeTools.lastLines(result.output())));
        }
        Set<String> names = new TreeSet<>();
        for (Role role : List.of(Role.PRIMARY, Role.REPLICA)) {
            String scope = instance.setup().scope();
            Set<String> kept = PostgresParameters.forVersion(config, to, scope, role).keySet();
            PostgresParameters.forVersion(config, instance.directory().major(), scope, role)
                    .keySet()
                    .stream()
                    .filter(name -> !kept.contains(name) && !name.startsWith("wal_keep_"))
                    .forEach(names::add);
        }
        if (!names.isEmpty()) {
            notes.add(
                    "PostgreSQL %d does not have these parameters, which will be left out: %s"
                            .formatted(to, String.join(", ", names)));
        }
    }

    /** pg_upgrade reaches a running server only through the first of its Unix sockets. */
    private void checkWithPgUpgrade(NewCluster cluster, ServerProfile profile) {
        Optional<PostmasterFile> running =
                PostmasterFile.read(directory.data())
                        .filter(file -> file.sockets().startsWith("/"));
        Optional<String> password = instance.config().superuser().password();
        Optional<String> reason =
                running.isEmpty()
                        ? Optional.of("PostgreSQL has no Unix socket")
                        : socketRefusal(running.get(), profile, password);
        if (reason.isPresent()) {
            notes.add(
                    "pg_upgrade --check could not run in advance (%s). If its checks fail during the upgrade, the old version is started again"
                            .formatted(reason.get()));
            return;
        }
        passes(
                "",
                () ->
                        cluster.check(
                                UpgradeTools.resolve(instance.binaries().directory()),
                                directory.data(),
                                running.get().port(),
                                Map.of("PGPASSWORD", password.orElse(Commands.UNSET))));
    }

    private static Optional<String> socketRefusal(
            PostmasterFile server, ServerProfile profile, Optional<String> password) {
        Map<String, String> keys =
                new HashMap<>(
                        Map.of(
                                "host",
                                server.sockets(),
                                "port",
                                Integer.toString(server.port()),
                                "dbname",
                                "template1",
                                "user",
                                profile.superuser()));
        password.ifPresent(text -> keys.put("password", text));
        try {
            Sql.unhurried(keys).close();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(ErrorText.of(e));
        }
    }
}
