package io.matriarch.benchmark.upgrade;

import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.CREDENTIALS;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.MB_PER_SCALE;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.PATIENCE;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.close;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.run;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.say;
import static io.matriarch.benchmark.upgrade.UpgradeBenchmark.target;

import io.matriarch.benchmark.measuring.Environment;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabMember;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Ledger;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Pgbench;
import io.matriarch.lab.WriterGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks/run restore}. Each database size gets a new cluster of three members. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = "Measure the write outage of restore --promote beside that of a switchover.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:all targets are met", "1:a target is missed", "2:the benchmark failed"})
public final class RestoreBenchmark implements Callable<Integer> {
    private static final double MAX_OUTAGE_SECONDS = 3;

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "MB",
            description = "Sizes of the database (default: 200,2000).")
    private List<Integer> sizes = List.of(200, 2000);

    /** Made by the command line. */
    public RestoreBenchmark() {}

    @Override
    public Integer call() throws InterruptedException {
        try {
            Environment.describe(System.getProperty("matriarch.commit", "unknown"))
                    .forEach((name, value) -> say("- %s: %s", Environment.label(name), value));
            boolean met = true;
            for (int megabytes : sizes) {
                met &= measure(megabytes);
            }
            return met ? 0 : 1;
        } catch (LabException | IOException | SQLException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return 2;
        }
    }

    private static boolean measure(int megabytes)
            throws LabException, IOException, SQLException, InterruptedException {
        Ledger ledger = new Ledger();
        WriterGroup writers = new WriterGroup(ledger);
        try (Lab lab =
                Lab.prepare(
                        LabPlan.three().timed(30, 10, 10),
                        Path.of(System.getProperty("matriarch.home")))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(lab), "end"));
            start(lab);
            LabMember leader = lab.member(lab.awaitWhole(PATIENCE).leader().orElseThrow());
            Pgbench.run(
                    lab,
                    leader.postgresPort(),
                    List.of(
                            "-i",
                            "-q",
                            "-s",
                            Integer.toString(Math.max(1, megabytes / MB_PER_SCALE))));
            try (Connection connection =
                    MemberWriter.connectPatiently(leader.postgresPort(), lab.password())) {
                MemberWriter.makeTable(connection);
            }
            run(
                    lab,
                    List.of(
                            "env",
                            "PGPASSWORD=" + lab.password(),
                            lab.binaries().postgres().resolve("pg_basebackup").toString(),
                            "-h127.0.0.1",
                            "-p" + leader.postgresPort(),
                            "-Ureplicator",
                            "-cfast",
                            "-Xnone",
                            "-D" + lab.directory().resolve("backup")));
            writers.startRemote(lab.members(), lab.password());
            run(lab, lab.toolOf(LabPlan.Product.MATRIARCH, "restore", "--force", "--to-end"));
            double promote = outage(lab, ledger, "restore", "--force", "--promote");
            double switchover = outage(lab, ledger, "switchover", "--force");
            say(
                    "%d MB: %.1f times the outage of a switchover (%.2f s)",
                    megabytes, promote / switchover, switchover);
            return target("write outage in seconds", promote, MAX_OUTAGE_SECONDS);
        } finally {
            writers.stop();
        }
    }

    private static double outage(Lab lab, Ledger ledger, String... command)
            throws LabException, IOException, InterruptedException {
        long begun = System.nanoTime();
        run(lab, lab.toolOf(LabPlan.Product.MATRIARCH, command));
        lab.awaitWhole(PATIENCE);
        return ledger.outageNanos(begun, System.nanoTime()) / 1e9;
    }

    private static void start(Lab lab) throws LabException, IOException {
        lab.startStoreOnly();
        Path tool = lab.directory().resolve("ctl.yml");
        Files.writeString(tool, Files.readString(tool).replace("ctl:\n", "ctl:\n" + CREDENTIALS));
        Files.createFile(lab.directory().resolve(lab.members().get(0).name() + ".bootstrap"));
        for (LabMember member : lab.members()) {
            Path file = lab.directory().resolve(member.name() + ".yml");
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace(
                                    "\nrestapi:\n",
                                    "\nrestore:\n  tool: command\n  command: sh -c 'cp -aT @/backup $RESTORE_DATA_DIR'\nrestapi:\n"
                                            + CREDENTIALS)
                            .replace(
                                    "use_pg_rewind:",
                                    "recovery_conf: {restore_command: 'cp @/%f %p'}\n      use_pg_rewind:")
                            .replace(
                                    "shared_buffers:",
                                    "archive_mode: 'on'\n        archive_command: cp %p @/%f.tmp && mv @/%f.tmp @/%f\n        shared_buffers:")
                            .replace("@/", lab.directory() + "/"));
            lab.startDaemon(member);
        }
    }
}
