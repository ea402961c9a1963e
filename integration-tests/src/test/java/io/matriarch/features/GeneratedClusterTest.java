package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.endtoend.Course;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.MemberRequest;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One generated member, which requires client certificates, is started and changed by apply. */
@Tag("real")
class GeneratedClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The machine's own services are out of bounds. The long suites have OpenSSH and systemd. */
    private static final String STUBS =
            """
            mkdir stubs
            mkfifo start
            echo 0 >pid
            printf '#!/bin/sh\\nexec env -u MATRIARCH_JAVA_OPTS sh\\n' >stubs/ssh
            cat >stubs/systemctl <<END
            #!/bin/sh
            cd $PWD
            case \\$* in
                show*) printf '%s\\n' MainPID=\\$(cat pid) UnitFileState=enabled ExecReload=kill "ExecStart=matriarch $PWD/etc/matriarch.yml" ;;
                restart*) echo >start ;;
                *\\ reload\\ *) kill -HUP \\$(cat pid) ;;
            esac
            END
            chmod +x stubs/*
            """;

    private Lab lab;

    @Test
    void runsWithTlsAndLoadsRenewedCertificates() throws Exception {
        Course.assumePostgres();
        try (Lab scratch = Lab.prepare(LabPlan.three().on(LabPlan.Store.RAFT), Course.home())) {
            lab = scratch;
            List<Integer> ports = LoopbackPorts.free(3);
            run(
                    """
                echo "raft: {data_dir: $PWD/raft}" >more.yml
                echo "restapi: {verify_client: optional}" >>more.yml
                echo "postgresql: {pgpass: $PWD/pgpass, parameters: {unix_socket_directories: ''}}" >>more.yml
                matriarchctl generate cluster demo a=127.0.0.1 --database app --settings more.yml --config-dir "$PWD/etc" \\
                    --data-dir "$PWD/data" --bin-dir '%s' --postgres-port %d --rest-port %d --raft-port %d
                """
                            .formatted(
                                    lab.binaries().postgres(),
                                    ports.get(0),
                                    ports.get(1),
                                    ports.get(2)));
            run(STUBS);
            start("read -r _ <start; echo $$ >pid; exec matriarch etc/matriarch.yml", "daemon.log");
            assertThat(run("chmod -R go+rX demo; matriarchctl apply demo --force"))
                    .contains("JDBC, login verified");
            assertThat(run("stat -c %a demo/secrets/ca.key demo/secrets/app.pgpass").lines())
                    .containsOnly("600");
            awaitCertificate(ports);
            String postmaster = run("head -n 1 data/postmaster.pid");
            assertThat(run("MATRIARCH_JAVA_OPTS=-Xlog:class+load matriarchctl apply demo").lines())
                    .anyMatch(line -> line.startsWith("Nothing to do"))
                    .anyMatch(line -> line.contains(".NettyClientHandler source: shared"))
                    .noneMatch(line -> line.contains("] org.bouncycastle."));

            run(
                    "sed -i 's/_password: .*/_password: new/' demo/secrets/passwords.yml; matriarchctl apply demo --force --renew-certificates --new-password app");
            assertThat(
                            run(
                                    "'%s/psql' -w \"$(cat demo/app.uri)\" -c 'create table t ()'"
                                            .formatted(lab.binaries().postgres())))
                    .contains("CREATE TABLE");
            awaitCertificate(ports);
            refusesTheSuperuserWithoutACertificate(ports.get(0));
            runsFailingSqlOnce();
            takesBackRulesThatLockOutTheDaemon();
            refusesASecondRunUntilTheFirstIsKilled();
            aDryRunWithoutALeaderHasAnUnknownResult();
            worksFromACheckoutAndFromARecoveredDirectory();
            refusesToStopTheOnlyMember();
            assertThat(run("head -n 1 data/postmaster.pid")).isEqualTo(postmaster);
            assertThat(run("matriarchctl -c demo/matriarchctl.yml reload demo --force"))
                    .contains("Reload request received");

            String withoutCa =
                    "echo 'ctl: {members: [\"https://127.0.0.1:%d\"]}' >bare.yml; ! matriarchctl -c bare.yml list demo";
            assertThat(run(withoutCa.formatted(ports.get(1))))
                    .contains("from any member", "TLS settings");
        }
    }

    /** A proxy on the member's host would make every client look local. */
    private void refusesTheSuperuserWithoutACertificate(int port) throws Exception {
        String psql = "! '%s/psql' -w -h 127.0.0.1 -p %d -U postgres -c ''";
        assertThat(run(psql.formatted(lab.binaries().postgres(), port)))
                .contains("requires a valid client certificate");
    }

    private void takesBackRulesThatLockOutTheDaemon() throws Exception {
        String config = "; matriarchctl -c demo/matriarchctl.yml show-config";
        assertThat(
                        run(
                                "sed -i 's/^\\( *- \\)local all all peer/\\1host all postgres all reject\\n&/' demo/cluster.yml; ! matriarchctl apply demo --force"
                                        + config))
                .contains("the change was taken back", "a rejects the superuser login of a")
                .doesNotContain("- host all postgres all reject");
        assertThat(
                        run(
                                "sed -i 's/all postgres all reject/all app all reject/' demo/cluster.yml; matriarchctl apply demo --force"
                                        + config))
                .contains("- host all app all reject");
    }

    /** The first run is stopped after it has locked the host. */
    private void refusesASecondRunUntilTheFirstIsKilled() throws Exception {
        String change =
                "sed -i 's/^\\( *\\)unix_socket_directories:/\\1work_mem: %s\\n&/' %s/cluster.yml\n";
        run(
                "cp -a demo copy; mkfifo first\n"
                        + change.formatted("5MB", "demo")
                        + change.formatted("6MB", "copy"));
        start("exec matriarchctl apply demo --force >first", "first.log");
        String holder = "$(sed 's/.*(process \\([0-9]*\\).*/\\1/' etc/.apply-lock)";
        run(
                "exec 3<first; while read -r line <&3 && [[ $line != '[1/'* ]]; do :; done; kill -STOP "
                        + holder);
        assertThat(run("matriarchctl apply copy --force --allow-outdated || echo exit code $?"))
                .contains(
                        "Another matriarchctl apply is changing", "/demo (process", "exit code 1");

        run("kill -KILL " + holder);
        assertThat(run("matriarchctl apply demo --force")).contains("Success");
        assertThat(run("! matriarchctl apply copy --force"))
                .contains("another copy of this directory has changed the cluster");
    }

    private void worksFromACheckoutAndFromARecoveredDirectory() throws Exception {
        assertThat(
                        run(
                                """
                export GIT_AUTHOR_NAME=test GIT_COMMITTER_NAME=test EMAIL=test@example.com
                git -C demo init -q; git -C demo add .; git -C demo commit -qm first; git clone -q demo checkout
                cp -r demo/secrets checkout; sed -i s/5MB/7MB/ checkout/cluster.yml; git -C checkout commit -qam second
                matriarchctl apply checkout --force; test -z "$(git -C checkout status --porcelain)"
                matriarchctl generate directory lost 127.0.0.1 --config-dir "$PWD/etc"; cmp lost/cluster.yml checkout/cluster.yml
                cp demo/app.pgpass lost/secrets; matriarchctl apply lost --force; git -C demo pull -q ../checkout
                """))
                .contains("5MB -> 7MB", "--add-ca");
    }

    private void refusesToStopTheOnlyMember() throws Exception {
        assertThat(run("! matriarchctl -c demo/matriarchctl.yml may-stop demo a"))
                .contains("a is the leader");
        assertThat(run("! matriarchctl patch demo --run true --force"))
                .contains("Raft would lose its quorum without a");
    }

    /** The stub of systemctl says that the daemon is stopped. */
    private void aDryRunWithoutALeaderHasAnUnknownResult() throws Exception {
        String dryRun = "matriarchctl apply demo --dry-run || echo exit code $?";
        assertThat(run("mv pid running; echo 0 >pid; " + dryRun + "; mv running pid"))
                .contains("unknown and unchecked", "exit code 4");
    }

    /** Only a failed login may make the agent try the next password. */
    private void runsFailingSqlOnce() throws Exception {
        for (String failure : List.of("1/0", "pg_terminate_backend(pg_backend_pid())")) {
            assertThat(sql("SELECT lo_create(0); SELECT " + failure).error().orElseThrow())
                    .doesNotContain("password authentication");
        }
        assertThat(sql("SELECT count(*) FROM pg_largeobject_metadata").facts())
                .containsEntry("rows", "2");
    }

    private HostProtocol.Response sql(String statements) throws Exception {
        Path directory = lab.directory();
        HostRequest request =
                new MemberRequest.Sql(
                        statements,
                        lab.binaries().postgres().toString(),
                        directory.resolve("data").toString(),
                        "127.0.0.1",
                        "postgres",
                        List.of("wrong", "new", "new"));
        String line =
                new HostProtocol.Call(1, "demo", directory.resolve("etc").toString(), request)
                        .line();
        return run("matriarch host-agent --protocol %s <<'END'\n%sEND"
                        .formatted(HostProtocol.VERSION, line))
                .lines()
                .flatMap(it -> HostProtocol.Response.parse(it).stream())
                .toList()
                .getLast();
    }

    /** Waits until PostgreSQL, the REST API and Raft present the installed certificate. */
    private void awaitCertificate(List<Integer> ports) throws Exception {
        String installed = run("openssl x509 -in etc/member.pem").strip();
        for (String port :
                List.of(
                        ports.get(0) + " -starttls postgres",
                        "" + ports.get(1),
                        "" + ports.get(2))) {
            String command =
                    "openssl s_client -cert demo/matriarchctl.pem -connect 127.0.0.1:"
                            + port
                            + " </dev/null || tail daemon.log";
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThat(run(command)).contains(installed));
        }
    }

    private Process start(String script, String log) throws LabException {
        Path programs = Path.of(lab.toolOf(LabPlan.Product.MATRIARCH).get(0)).getParent();
        return lab.startBeside(
                List.of(
                        "bash",
                        "-ec",
                        "cd \"$0\"; PATH=$0/stubs:$1:$PATH; " + script,
                        lab.directory().toString(),
                        programs.toString()),
                log);
    }

    private String run(String script) throws Exception {
        Path log = lab.directory().resolve("command.log");
        Files.deleteIfExists(log);
        int code = start(script, "command.log").waitFor();
        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        assertThat(code).as(output).isZero();
        return output;
    }
}
