package io.matriarch.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.upgrade.UpgradeLab;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Hosts with a Russian locale, and configuration files that are not valid UTF-8. */
@Tag("long")
class Windows1251ClusterTest {
    private static final String LOCALE = "ru_RU.CP1251";
    private static final Charset WINDOWS_1251 = Charset.forName("windows-1251");

    /**
     * Of each file, what the user has appended. Some of its bytes end a line in other encodings.
     */
    private static final Map<String, String> LINES =
            Map.of(
                    "postgresql.base.conf", "include 'user.conf' # настройки… администратора\n",
                    "user.conf", "app.included = 'включённый файл'\n",
                    "postgresql.auto.conf", "app.greeting = 'Привет, я здесь…'\n",
                    "pg_hba.conf", "# доступ для бухгалтерии\n",
                    "pg_ident.conf", "staff Иван postgres # директор\n");

    @RegisterExtension final RestoreLab lab = new RestoreLab();
    private final TestCluster cluster = lab.cluster;

    @Test
    void everyOperationKeepsTheUsersBytes() throws Exception {
        UpgradeLab.assumeInstalled(17);
        lab.useHostLocale(LOCALE);
        Node first = lab.start(LabBackupTool.COMMAND, 15, 2);
        Node second = cluster.others(first).get(0);
        for (Node node : cluster.nodes()) {
            for (String file : new TreeMap<>(LINES).descendingKeySet()) {
                append(node.dataDirectory().resolve(file), LINES.get(file));
            }
        }
        lab.members.configure(
                Map.of("parameters", Map.of("lc_messages", LOCALE, "work_mem", "5MB")));
        lab.members.ctl("reload", "demo", "--force").succeed();
        verify();
        assertThatThrownBy(() -> first.value("select 1/0")).hasMessageContaining("деление на ноль");
        lab.backUp(first);

        lab.members.ctl("restart", "demo", "--force").succeed();
        verify();

        lab.members.ctl("switchover", "demo", "--candidate", second.name(), "--force").succeed();
        assertThat(verify()).isSameAs(second);

        loseAndDiverge(second);
        assertThat(verify()).isSameAs(first);
        assertThat(second.logLines("running pg_rewind from")).isNotEmpty();

        lab.members.ctl("reinit", "demo", second.name(), "--force", "--wait").succeed();
        verify();

        Set<Long> commits = lab.members.commits();
        String time = RestoreLab.now(first);
        first.execute("drop table orders");
        lab.restore("--to-time", time, "--promote").succeed();
        lab.members.expectOnly(commits);
        assertThat(verify().value("select count(*) from orders")).isEqualTo("1000");
        lab.restore("--finish").succeed();

        Path callback =
                lab.members.script(
                        "on-upgrade",
                        "[ $2 = primary ] || exit 0; cd $(dirname $0); " + lab.tool().upgrade);
        lab.members.configure(Map.of("callbacks", Map.of("on_major_upgrade", callback.toString())));
        lab.members.ctl("upgrade", "demo", "--bin-dir", UpgradeLab.binDir(17), "--force").succeed();
        lab.members.ctl("upgrade", "demo", "--finish", "--force").succeed();
        lab.useVersion(17);
        verify();
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(
                file, text, WINDOWS_1251, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Files.setOwner(file, Files.getOwner(file.getParent()));
    }

    /** The former primary writes WAL that its successor does not have. */
    private void loseAndDiverge(Node primary) throws Exception {
        primary.kill();
        cluster.awaitPrimary(cluster.others(primary));
        lab.on(
                primary,
                "echo 'create table diverged ()' | postgres --single -D /var/lib/postgresql/demo -c archive_mode=off -c synchronous_standby_names= postgres > /dev/null 2>&1");
        primary.start();
    }

    private Node verify() throws Exception {
        Node leader = lab.verify();
        for (Node node : cluster.nodes()) {
            for (Map.Entry<String, String> file : LINES.entrySet()) {
                assertThat(node.dataDirectory().resolve(file.getKey()))
                        .content(WINDOWS_1251)
                        .contains(file.getValue());
            }
            assertThat(node.value("show work_mem")).isEqualTo("5MB");
            assertThat(node.value("show app.included")).isEqualTo("включённый файл");
            assertThat(node.request("GET", "/explain", "").body()).doesNotContain("duty_failing");
        }
        return leader;
    }
}
