package io.matriarch.postgres.upgrade;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.dynamic.LockTableSize;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.postgres.conf.DebianCluster;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.os.MountPoints;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.PrivateServer;
import io.matriarch.postgres.server.DataDirectory;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Finds everything on this member that would make a major upgrade fail. It creates a scratch
 * cluster of the new version beside the data directory, and deletes it again.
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

    /** An empty cluster, and the WAL that pg_upgrade writes for a small schema. */
    private static final long BASE_SPACE = 200L << 20;

    private final Supplier<Installation> installation;
    private final DcsCache dcs;
    private final UpgradeDirectory directory;
    private final Path binDir;
    private final UpgradeTools tools;
    private final CheckReport report = new CheckReport();
    private final List<String> awaitedSlots = new ArrayList<>();

    UpgradeCheck(
            Supplier<Installation> installation,
            DcsCache dcs,
            UpgradeDirectory directory,
            Path binDir,
            Cancellation cancellation) {
        this.installation = installation;
        this.dcs = dcs;
        this.directory = directory;
        this.binDir = binDir;
        Path scratch =
                directory.data().resolveSibling(FileTree.name(directory.data()) + ".upgrade-check");
        this.tools = new UpgradeTools(installation, scratch, cancellation);
    }

    UpgradeFindings run(UpgradeCluster cluster, String leader, boolean dropLogicalSlots)
            throws IOException {
        boolean leads = leader.equals(installation.get().memberName());
        int from = installation.get().directory().major();
        int to = newVersion(from);
        for (String other : cluster.read().members().keySet()) {
            if (!other.equals(installation.get().memberName())) {
                report.passes(
                        "cannot send upgrade requests to " + other + ": ",
                        () -> cluster.checkAccess(other));
            }
        }
        tools.endLeftovers();
        FileTrees.delete(tools.directory());
        boolean usable =
                report.passes(
                                "cannot create a directory beside the data directory: ",
                                () -> FileTree.createPrivate(tools.directory()))
                        && report.passes("", this::checkPaths);
        try {
            report.passes("", () -> checkLinks(to));
            report.passes("", directory::requireOwnership);

            report.passes(
                    "could not query PostgreSQL: ",
                    () ->
                            checkServer(
                                    cluster.config().settings(),
                                    leads,
                                    dropLogicalSlots,
                                    usable ? to : 0));
        } finally {
            tools.endLeftovers();
            FileTrees.delete(tools.directory());
        }
        boolean checksums =
                !"0".equals(installation.get().control().get(StandbyConversion.CHECKSUMS));
        return new UpgradeFindings(
                from, to, checksums, report.obstacles, report.notes, awaitedSlots);
    }

    /** Zero if the binaries cannot be used. */
    private int newVersion(int from) throws IOException {
        if (!installation.get().config().binNames().isEmpty()) {
            report.obstacles.add(
                    "postgresql.bin_name is set, but pg_upgrade needs the standard names of the programs");
        }
        List<String> missing =
                PROGRAMS.stream()
                        .filter(name -> !Files.isExecutable(binDir.resolve(name)))
                        .toList();
        if (!missing.isEmpty()) {
            report.obstacles.add(
                    "directory \"%s\" lacks %s; install the new PostgreSQL version there"
                            .formatted(
                                    binDir,
                                    missing.equals(PROGRAMS)
                                            ? "the PostgreSQL programs"
                                            : String.join(", ", missing)));
            return 0;
        }
        Commands.Result version =
                installation
                        .get()
                        .commands()
                        .run(
                                List.of(binDir.resolve("postgres").toString(), "--version"),
                                Map.of(),
                                Duration.ofSeconds(30));
        int to = DataDirectory.majorIn(version.output()).orElse(0);
        if (to <= from) {
            report.obstacles.add(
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
        if (PrivateServer.isTooLong(tools.directory(), UpgradeServer.PORT)) {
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
                report.obstacles.add(
                        "\""
                                + link
                                + "\" must be a symbolic link with an absolute target outside the data directory");
            }
        }
        if (new DataDirectory(Path.of(installation.get().config().pgpass()))
                .realPath()
                .startsWith(data)) {
            report.obstacles.add("postgresql.pgpass must be outside the data directory");
        }
        for (String point : MountPoints.inside(data)) {
            report.obstacles.add(
                    "\"%s\" is a mount point inside the data directory; mount it elsewhere, and link to it"
                            .formatted(point));
        }
        if (Files.isSymbolicLink(data.resolve("base"))) {
            report.obstacles.add("\"" + data.resolve("base") + "\" must not be a symbolic link");
        }
        for (Path taken : FileTree.tablespaceDirectories(data, to)) {
            report.obstacles.add(
                    "tablespace directory \""
                            + taken.toRealPath()
                            + "\" already exists; remove it if no other cluster uses it");
        }
    }

    private void checkPackages(Connection server, int to) throws IOException, SQLException {
        List<String> files =
                Sql.column(
                        server,
                        "SELECT DISTINCT pg_catalog.encode("
                                + Sql.bytesOf("path")
                                + ", 'escape') FROM pg_catalog.pg_file_settings, pg_catalog.unnest(ARRAY[sourcefile, setting]) path WHERE setting IS NOT NULL");
        for (DebianCluster old : DebianCluster.endangering(directory.data(), to)) {
            if (old.isUsedBy(installation.get().config()) || !Files.isWritable(old.directory())) {
                report.obstacles.add(old.danger() + "; " + old.remedy(installation.get().config()));
            } else if (files.stream().anyMatch(file -> file.startsWith(old.directory() + "/"))) {
                report.obstacles.add(
                        old.danger()
                                + ", and PostgreSQL still reads files there; remove the references that pg_file_settings shows, or restart a server that was taken over while it ran");
            } else {
                report.notes.add(
                        old.danger()
                                + "; the upgrade renames the unused postgresql.conf there to prevent that");
            }
        }
    }

    private void checkServer(Settings settings, boolean leads, boolean dropLogicalSlots, int to)
            throws IOException, SQLException {
        ServerInventory inventory =
                new ServerInventory(installation, dcs, report.obstacles, report.notes);
        int from = installation.get().directory().major();
        ServerProfile profile;
        Path hba;
        try (Connection server =
                new LiveServer(installation).connect(installation.get().config().database())) {
            profile = ServerProfile.of(server, installation, settings, Math.max(from, to), binDir);
            hba = Path.of(ServerProfile.setting(server, "hba_file"));
            awaitedSlots.addAll(ServerInventory.awaitedSlots(server));
            report.passes(
                    "could not read the clusters of the PostgreSQL packages: ",
                    () -> checkPackages(server, to));
            inventory.checkReplication(server, leads);
            inventory.checkArchiving(server, profile);
            if (leads) {
                inventory.checkLogicalReplication(server, dropLogicalSlots);
            }
            inventory.readDatabases();
        }
        // The rehearsal must not fill the disk of the live server.
        if (to > 0 && hasSpace(inventory.catalogBytes())) {
            noteRemovedParameters(to);
            LockTableSize.upgradeNote(settings.document(), from, to).ifPresent(report.notes::add);
            new UpgradeRehearsal(installation, inventory, report)
                    .run(
                            new NewCluster(
                                    tools,
                                    binDir,
                                    tools.directory().resolve("new"),
                                    profile,
                                    from,
                                    to),
                            hba,
                            leads);
        }
    }

    private boolean hasSpace(long catalogBytes) throws IOException {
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
                report.obstacles.add(
                        "the file system of \"%s\" has %d MB free, but the upgrade needs about %d MB"
                                .formatted(place.getKey(), free >> 20, place.getValue() >> 20));
                return false;
            }
        }
        return true;
    }

    private void noteRemovedParameters(int to) {
        PostgresConfig config = installation.get().configured();
        Set<String> names = new TreeSet<>();
        for (Role role : List.of(Role.PRIMARY, Role.REPLICA)) {
            String scope = installation.get().setup().scope();
            Set<String> kept = PostgresParameters.forVersion(config, to, scope, role).keySet();
            PostgresParameters.forVersion(
                            config, installation.get().directory().major(), scope, role)
                    .keySet()
                    .stream()
                    .filter(name -> !kept.contains(name) && !name.startsWith("wal_keep_"))
                    .forEach(names::add);
        }
        if (!names.isEmpty()) {
            report.notes.add(
                    "PostgreSQL %d does not have these parameters, which will be left out: %s"
                            .formatted(to, String.join(", ", names)));
        }
    }
}
