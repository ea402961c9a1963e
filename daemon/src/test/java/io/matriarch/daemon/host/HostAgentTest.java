package io.matriarch.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.HostProtocol.Call;
import io.matriarch.engine.host.HostProtocol.Response;
import io.matriarch.engine.host.HostRequest;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The agent's protocol, with the requests that need no systemd. */
class HostAgentTest {
    @TempDir private Path directory;

    private Response ask(HostRequest request) throws Exception {
        String line =
                "\n" + new Call(7, "demo", directory.resolve("etc").toString(), request).line();
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        new HostAgent(new PrintStream(output))
                .serve(
                        new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8)),
                        Duration.ofMinutes(1));
        List<Response> responses =
                output.toString(StandardCharsets.UTF_8)
                        .lines()
                        .flatMap(it -> Response.parse(it).stream())
                        .toList();
        assertThat(responses).extracting(Response::number).containsExactly(0L, 7L);
        return responses.getLast();
    }

    @Test
    void aCallRunsToItsEndAfterTheInputHasEnded() throws Exception {
        assertThat(
                        ask(new MemberRequest.RunCommand(
                                        "sleep 0.2; echo é >&2; umask; false; echo not reached"))
                                .facts())
                .isEqualTo(
                        Map.of("output", "é\n0022", "error", "the command has exited with code 1"));
    }

    @Test
    void textStaysText() throws Exception {
        String text = "a: '$(id) \"é\" \\'\nb: 1";
        ask(MemberRequest.Mark.of(Marker.PASSWORDS, text));

        assertThat(ask(new MemberRequest.Export()).facts())
                .containsEntry("passwords", text)
                .containsEntry("passwords_checksum", HostProtocol.checksum(text));
        assertThat(Files.getPosixFilePermissions(directory.resolve("etc/.applied-passwords.yml")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aFailureIsAResponse() throws Exception {
        assertThat(
                        ask(new MemberRequest.Sql(
                                        "SELECT 1",
                                        "",
                                        directory.toString(),
                                        "localhost",
                                        "postgres",
                                        List.of()))
                                .error())
                .contains("PostgreSQL is not running");
    }

    @Test
    @Timeout(60)
    void endsWhenTheCallerIsSilent() throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (PipedOutputStream caller = new PipedOutputStream()) {
            new HostAgent(new PrintStream(output))
                    .serve(new PipedInputStream(caller), Duration.ofMillis(50));
        }
        assertThat(output.toString(StandardCharsets.UTF_8).strip()).hasLineCount(1);
    }

    @Test
    void anEditedFileIsReportedAndTheKeyIsNot() throws IOException {
        Files.writeString(directory.resolve("matriarch.yml"), "scope: demo\n");
        Files.writeString(
                directory.resolve(".matriarch.yml.sha256"),
                HostProtocol.checksum("scope: demo\n") + "  -\n");
        Files.writeString(
                directory.resolve("member.pem"),
                "-----BEGIN CERTIFICATE-----\npublic\n-----END CERTIFICATE-----\n-----BEGIN PRIVATE KEY-----\nhidden\n-----END PRIVATE KEY-----\n");
        Report installed = new Report();
        new NodeFiles(directory).report(installed);
        Files.writeString(directory.resolve("matriarch.yml"), "scope: other\n");
        Report edited = new Report();
        new NodeFiles(directory).report(edited);

        assertThat(installed.facts()).doesNotContainKey("modified");
        assertThat(installed.facts().toString()).contains("public").doesNotContain("hidden");
        assertThat(edited.facts()).containsKey("modified");
    }

    @Test
    void aProgramIsKilledAtItsLimit() throws IOException {
        assertThat(Program.of("sleep", "600").within(Duration.ofMillis(50)).run().errors())
                .startsWith("no result within");
    }

    @Test
    void findsTheMembersThatARepositoryHostWouldLose() {
        assertThat(
                        BackupInspection.formerMembers(
                                "pg1-host=a\npg1-host-port=1\npg1-port=5433\npg2-host=b\npg2-port=5432\n",
                                "pg1-host=b\n"))
                .isEqualTo(Map.of("a", 5433));
    }
}
