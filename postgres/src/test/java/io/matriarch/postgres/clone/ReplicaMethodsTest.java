package io.matriarch.postgres.clone;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionPort;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member is copied by the methods that people configure, in their order. */
@Tag("real")
@Tag("version-dependent")
class ReplicaMethodsTest {

    @TempDir static Path source;
    private static Node a;

    @TempDir Path base;

    @BeforeAll
    static void lead() throws IOException {
        a = new Node(source, "a");
        a.bootstrap();
    }

    @AfterAll
    static void end() {
        a.close();
    }

    @Test
    void whatFailsIsNamedAndTheNextOneIsTried() throws Exception {
        try (Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.copyMethods.put("broken", Map.of("command", base.resolve("missing").toString()));
            b.copyMethods.put("full", Map.of("command", script("full", "echo no space; exit 3")));
            b.reopen();
            ActionResult failed = b.run(copy());
            assertThat(reason(failed))
                    .contains("broken: exit code 127: ")
                    .contains(base.resolve("missing").toString())
                    .contains("full: exit code 3: no space");
            assertThat(b.data()).doesNotExist();

            Map<String, Object> custom = new LinkedHashMap<>();
            custom.put("command", script("copy", "echo \"$@\" > " + base + "/b/words\n" + COPY));
            custom.put("threads", 4);
            custom.put("flag", true);
            b.copyMethods.put("custom", custom);
            b.reopen();
            b.mustRun(copy());
            assertThat(Files.readString(base.resolve("b/words")))
                    .startsWith("--threads=4 --flag=True --scope=demo --role=replica --datadir=")
                    .doesNotContain("matriarch$");
            assertThat(b.observe().copy()).isEmpty();
            assertThat(b.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.PRESENT);
        }
    }

    @Test
    @Tag("long")
    void aCopyThatBreaksOffIsMadeAgainWithItsTablespacesAndItsWal() throws Exception {
        try (Node b = new Node(base, "b")) {
            Path ofA = own(Files.createDirectory(a.home.resolve("space")));
            Path ofB = own(Files.createDirectory(b.home.resolve("space")));
            a.sql("CREATE TABLESPACE far LOCATION '" + ofA + "'");
            a.sql("CREATE TABLE t TABLESPACE far AS SELECT generate_series(1, 9)");
            b.useSlots = false;
            b.copyOptions =
                    List.of(
                            "--checkpoint=fast",
                            "--no-sync",
                            "--max-rate=4M",
                            "--waldir=" + b.home.resolve("wal"),
                            "--tablespace-mapping=" + ofA + "=" + ofB);
            b.reopen();
            CompletableFuture<ActionResult> copying = b.begin(copy());
            eventually().until(() -> Files.exists(b.data().resolve("base")));
            a.sql(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_replication"
                            + " WHERE state = 'backup'");
            assertThat(copying.get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ActionResult.Succeeded.class);
            eventually().until(() -> b.sql("SELECT count(*) FROM t").equals("9"));
            assertThat(b.data().resolve("pg_wal").toRealPath())
                    .isEqualTo(b.home.resolve("wal").toRealPath());

            b.copyOptions = b.copyOptions.stream().filter(o -> !o.startsWith("--max")).toList();
            b.reopen();
            b.mustRun(again());
            eventually().until(() -> b.sql("SELECT count(*) FROM t").equals("9"));
        } finally {
            // The members of the other tests have nowhere to put it.
            a.sql("DROP TABLE t");
            a.sql("DROP TABLESPACE far");
        }
    }

    @Test
    void whatKeepDataProtectsOutlivesAFailure() throws Exception {
        try (Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.reopen();
            b.mustRun(copy());
            String delta =
                    "test -f PG_VERSION || exit 9; rm -f matriarch.*; echo half > half; exit 5";
            b.copyMethods.put(
                    "delta",
                    Map.of(
                            "command", script("delta", "cd " + b.data() + " || exit 8\n" + delta),
                            "no_params", true,
                            "keep_data", true));
            b.reopen();
            assertThat(reason(b.run(again()))).contains("delta: exit code 5");
            assertThat(b.data().resolve("global/pg_control")).exists();
            assertThat(b.data().resolve("half")).exists();
            assertThat(b.observe().dataDirectory())
                    .as("it is no database but the next copy's beginning")
                    .isEqualTo(LocalState.DataDirectory.EMPTY);

            // Also for a daemon that knows of the first try by the mark alone.
            b.reopen();
            assertThat(reason(b.run(copy()))).contains("delta: exit code 5");
            assertThat(b.data().resolve("global/pg_control")).exists();

            b.copyMethods.put("basebackup", Map.of());
            b.reopen();
            String nowhere = "postgres://127.0.0.1:" + LoopbackPorts.free(1).get(0) + "/postgres";
            assertThat(reason(b.run(copyOf(nowhere))))
                    .contains("basebackup: could not connect to the source server");
            assertThat(b.data().resolve("half")).exists();

            b.mustRun(copy());
            assertThat(b.data().resolve("half")).doesNotExist();
        }
    }

    @Test
    void whatAFailedMethodBeganWithNothingIsRemovedAlsoWithKeepData() throws Exception {
        try (Node b = new Node(base, "b")) {
            String fills = "mkdir -p " + b.data() + "; echo half > " + b.data() + "/half; exit 5";
            b.copyMethods.put(
                    "restore", Map.of("command", script("restore", fills), "keep_data", true));
            b.reopen();
            assertThat(reason(b.run(copy()))).contains("restore: exit code 5");
            assertThat(b.data()).doesNotExist();
            assertThat(b.home.resolve("data.unfinished")).doesNotExist();
        }
    }

    @Test
    void twoProgramsNeverFillOneDirectory() throws Exception {
        try (Node b = new Node(base, "b")) {
            // It goes on in a session of its own, as after the death of the daemon that ran it.
            Path pid = b.home.resolve("pid");
            String leaves =
                    "test -f %1$s && grep -qs sleep /proc/$(cat %1$s)/cmdline && exit 6\n"
                                    .formatted(pid)
                            + "mkdir -p %s; echo half > %s/half\n".formatted(b.data(), b.data())
                            + "setsid sleep 600 > /dev/null 2>&1 &\necho $! > %s; exit 5"
                                    .formatted(pid);
            Map<String, Object> section =
                    Map.of("command", script("leaves", leaves), "keep_data", true);
            b.copyMethods.put("leaves", section);
            b.copyMethods.put("again", section);
            b.reopen();
            assertThat(reason(b.run(copy()))).endsWith("leaves: exit code 5; again: exit code 5");
            long last = Long.parseLong(Files.readString(pid).strip());
            assertThat(ServerProcess.of(last).filter(ServerProcess::alive)).isEmpty();
        }
    }

    @Test
    void aProgramThatIsNotThereCostsNoData() throws Exception {
        try (Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.reopen();
            b.mustRun(copy());
            b.copyMethods.put("gone", Map.of("command", "no-such-program --fast"));
            b.reopen();
            assertThat(reason(b.run(again()))).contains("gone: exit code 127", "no-such-program");
            assertThat(b.observe().dataDirectory()).isEqualTo(LocalState.DataDirectory.PRESENT);
            assertThat(b.data().resolve("global/pg_control")).exists();
        }
    }

    @Test
    void aBackupMakesAReplicaWhileNobodyLeads() throws Exception {
        Path backup = own(base).resolve("backup");
        a.sql("CREATE TABLE told AS SELECT generate_series(1, 9)");
        String make = script("make", COPY);
        Process made =
                new ProcessBuilder(
                                Stream.concat(
                                                Node.PREFIX.stream(),
                                                Stream.of(
                                                        make,
                                                        "--datadir=" + backup,
                                                        "--connstring=user=replicator"
                                                                + " password=rep:$matriarch$"
                                                                + " host=127.0.0.1 port="
                                                                + a.port))
                                        .toList())
                        .inheritIO()
                        .start();
        assertThat(made.waitFor()).isZero();
        try (Node b = new Node(base, "b")) {
            b.copyMethods.put("basebackup", Map.of());
            b.reopen();
            assertThat(reason(b.run(new PostgresAction.CloneFromBackup())))
                    .contains("no usable method");

            String restore = "echo \"$@\" > " + b.home + "/words; cp -r " + backup + " " + b.data();
            b.copyMethods.put(
                    "restore", Map.of("command", script("restore", restore), "no_leader", 1));
            b.reopen();
            b.mustRun(new PostgresAction.CloneFromBackup());
            eventually().until(() -> b.sql("SELECT count(*) FROM told").equals("9"));
            assertThat(b.sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
            assertThat(b.observe().upstream()).isEmpty();
            assertThat(Files.readString(b.home.resolve("words")).strip())
                    .startsWith("--no_leader=1 --scope=demo")
                    .endsWith("--connstring=");
        }
    }

    @Test
    void aCopyShowsHowFarItIs() throws Exception {
        try (Node b = new Node(base, "b")) {
            b.useSlots = false;
            b.copyOptions = List.of("--checkpoint=fast", "--no-sync", "--max-rate=256k");
            b.reopen();
            assertThat(b.observe().copy()).isEmpty();
            CompletableFuture<ActionResult> result = new CompletableFuture<>();
            ActionPort.Running copying = b.begin(copy(), result);
            eventually()
                    .until(
                            () ->
                                    b.observe()
                                            .copy()
                                            .filter(copy -> copy.secondsLeft().isPresent())
                                            .isPresent());
            assertThat(b.observe().state()).isEqualTo(MemberState.CREATING_REPLICA);
            CopyProgress copy = b.observe().copy().orElseThrow();
            assertThat(copy.total().orElseThrow()).isBetween(copy.bytes(), 5 * 17 * 1048576L);
            copying.cancel();
            assertThat(result.get(60, TimeUnit.SECONDS)).isInstanceOf(ActionResult.Cancelled.class);
            assertThat(b.observe().copy()).isEmpty();
        }
    }

    /** What a script does that is called in the usual way. */
    private static final String COPY =
            "for word; do case $word in --datadir=*) to=${word#*=};; --connstring=*)"
                    + " from=${word#*=};; esac; done\n"
                    + Node.binaries()
                    + "/pg_basebackup -c fast --no-sync -X stream -D \"$to\" -d \"$from\"\n";

    private String script(String name, String text) throws IOException {
        Path file = base.resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file.toString();
    }

    private static String reason(ActionResult result) {
        assertThat(result).isInstanceOf(ActionResult.Failed.class);
        return ((ActionResult.Failed) result).reason();
    }

    private static PostgresAction copy() {
        return copyOf(a.url());
    }

    private static PostgresAction copyOf(String url) {
        Member leader = Node.member("a", url, Role.PRIMARY);
        return new PostgresAction.Clone(leader, true, new Upstream("a", url));
    }

    private static PostgresAction again() {
        return new PostgresAction.Reinitialize(
                a.member(Role.PRIMARY), false, a.upstream(), "reinitialize");
    }

    private static Path own(Path directory) throws IOException {
        if (!Node.PREFIX.isEmpty()) {
            var users = directory.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(directory, users.lookupPrincipalByName("postgres"));
        }
        return directory;
    }
}
