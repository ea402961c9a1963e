package io.matriarch.election;

import io.matriarch.lab.LabPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A base backup in a cluster's directory, and the {@code create_replica_methods} script that
 * restores it.
 */
final class OldBackup {
    /** Runs a command as the user of the members, and checks that it succeeds. */
    interface Runner {
        void run(String... command) throws Exception;
    }

    private static final String SCRIPT =
            """
            set -e
            cd "$(dirname "$0")"
            touch "$1.restore-started"
            while [ -e "$1.hold-restore" ]; do sleep 0.1; done
            cp -a backup/. "$1"
            """;

    private final Path directory;

    private OldBackup(Path directory) {
        this.directory = directory;
    }

    /** The script does not exist before {@link #take}, so the first clone is a base backup. */
    static LabPlan restoredBy(LabPlan plan, List<String> members) {
        LabPlan result = plan;
        for (String member : members) {
            String methods =
                    """
                    create_replica_methods: [backup, basebackup]
                      backup: {command: sh %s/restore.sh %s, no_params: true}"""
                            .formatted(TestCluster.DIRECTORY, member);
            result = Plans.withPostgresql(result, member, methods);
        }
        return result;
    }

    /** Backs up the primary of a {@link TestCluster}. */
    static OldBackup take(TestCluster cluster, Node primary) throws Exception {
        return take(
                cluster.lab().directory(),
                cluster.lab().binaries().postgres(),
                primary.address(),
                cluster.lab().password(),
                cluster::run);
    }

    /** Backs up the primary at this address. From then on, each clone restores this backup. */
    static OldBackup take(
            Path directory, Path binaries, String address, String password, Runner runner)
            throws Exception {
        runner.run(
                binaries.resolve("pg_basebackup").toString(),
                "--dbname=postgresql://replicator:%s@%s".formatted(password, address),
                "--checkpoint=fast",
                "--pgdata=" + directory.resolve("backup"));
        Files.writeString(directory.resolve("restore.sh"), SCRIPT);
        return new OldBackup(directory);
    }

    /** Replaces the data directory of a stopped member, as an operator does by hand. */
    void restoreInto(Path dataDirectory) throws IOException, InterruptedException {
        Shell.copy(directory.resolve("backup"), dataDirectory);
    }

    /** The member's next restore copies nothing until {@link #release}. */
    void hold(String member) throws IOException {
        Files.deleteIfExists(startedFile(member));
        Files.writeString(holdFile(member), "");
    }

    /** Whether the member has started the script since {@link #hold}. */
    boolean hasStarted(String member) {
        return Files.exists(startedFile(member));
    }

    void release(String member) throws IOException {
        Files.delete(holdFile(member));
    }

    private Path startedFile(String member) {
        return directory.resolve(member + ".restore-started");
    }

    private Path holdFile(String member) {
        return directory.resolve(member + ".hold-restore");
    }
}
