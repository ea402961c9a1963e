package io.matriarch.endtoend;

import static io.matriarch.endtoend.SshHosts.ADMIN;
import static io.matriarch.endtoend.SshHosts.APPLY;
import static io.matriarch.endtoend.SshHosts.CTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The installation page up to a client that commits, and that client through each kind of failover.
 */
@Tag("long")
class ApplyDatabasesTest extends ApplyFixture {
    /**
     * It keeps its session, and its first connection string. psql prints a row after its commit.
     */
    private static final String CLIENT =
            """
            cat >client <<'END'
            uri=$(cat demo/app.uri)
            for ((session = 1; ; session++)); do
                seq -f "insert into load values ('$session-%g') returning id; select from pg_sleep(0.2);" 9999 |
                    psql "$uri" -XqAtw -v ON_ERROR_STOP=1 >>written
                sleep 0.2
            done
            END
            psql "$(cat demo/app.uri)" -c 'create table load (id text)'
            touch written
            setsid bash client >/dev/null 2>failed </dev/null &
            """;

    @Test
    void aClientWithThePrintedStringLosesNoCommit() throws Exception {
        List<String> page = SshHosts.installationWithDatabase();
        hosts.admin("rm -r demo\n" + page.get(2));
        String output = hosts.admin(page.get(3));
        assertThat(output)
                .contains(hosts.admin("cat demo/app.uri"), "JDBC, login verified")
                .doesNotContain("not verified", hosts.admin("cut -d: -f5 demo/app.pgpass"));
        assertThat(hosts.admin(page.get(7))).contains("INSERT 0 1");
        hosts.admin(CLIENT);
        awaitCommits();

        hosts.admin(CTL + "switchover --force");
        awaitCommits();
        assertThat(hosts.admin(APPLY + "--new-password app")).doesNotContain("not verified");

        String frozen = hosts.primary();
        hosts.on(frozen, "systemctl kill --kill-whom=main -s STOP matriarch");
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> !hosts.primary().equals(frozen));
        awaitCommits();
        hosts.on(frozen, "systemctl kill --kill-whom=main -s CONT matriarch");
        hosts.admin(APPLY);

        String lost = hosts.primary();
        String address = hosts.sql(lost, "show listen_addresses");
        hosts.lose(lost);
        awaitCommits();
        hosts.add(lost, SshHosts.address(4));
        hosts.edit(text -> text.replace(address, SshHosts.address(4)));
        assertThat(hosts.admin(APPLY)).contains(SshHosts.address(4) + ":5432");
        awaitCommits();

        changesOnlyWhatItHasCreated();
    }

    private void changesOnlyWhatItHasCreated() throws Exception {
        hosts.sql(hosts.primary(), "create role legacy login password 'old'; create database old");
        hosts.edit(
                text ->
                        text.replace(
                                "databases:\n",
                                """
                databases:
                - {name: old, owner: legacy}
                - {name: "a b'\\"\\\\ :x é;/?", owner: "o:*@ '\\"\\\\|$(id)"}
                """));
        assertThat(hosts.admin(APPLY))
                .contains("keeps its password", "keeps its owner", "not verified");
        assertThat(hosts.admin("echo '*:*:*:legacy:old' >demo/legacy.pgpass; " + APPLY))
                .contains("Nothing to do")
                .doesNotContain("not verified");
        hosts.edit(text -> text.replaceFirst("(?m)^databases:\n([- ] .*\n)+", ""));
        assertThat(hosts.admin(APPLY)).contains("[1/1] record");
        awaitCommits();
    }

    /** Waits for more commits, and checks that the primary has all that were acknowledged. */
    private void awaitCommits() throws Exception {
        int before = written().size();
        List<String> acknowledged =
                await("a commit")
                        .atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(500))
                        .until(this::written, now -> now.size() > before + 1);
        assertThat(hosts.sql(hosts.primary(), "\\c app\nselect id from load").lines())
                .containsAll(acknowledged);
    }

    private List<String> written() throws Exception {
        return hosts.on(ADMIN, "cat written").lines().filter(line -> !line.isEmpty()).toList();
    }
}
