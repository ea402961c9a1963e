package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.generate.Passwords;
import io.matriarch.cli.generate.Revision;
import io.matriarch.engine.host.HostProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new checkout, without a revision of its own, and a cluster that a colleague has changed. */
class AppliedSourceTest {
    private static final String SAME = "a1 b2 c3";
    private static final String GROWN = SAME + " d4";

    private ModelCluster cluster;
    private Path source;

    @BeforeEach
    void checkOut(@TempDir Path directory) throws IOException {
        cluster = new ModelCluster(directory.resolve("demo"), SAME);
        source = cluster.file("cluster.yml");
        Files.delete(cluster.file(Revision.FILE));
        for (String host : List.of("h1", "h2", "h3")) {
            cluster.hosts
                    .get(host)
                    .putAll(
                            Map.of(
                                    "revision",
                                    "5 other",
                                    "cluster_file",
                                    Files.readString(source) + "# A comment does not count.",
                                    "passwords_checksum",
                                    HostProtocol.checksum(cluster.directory.passwords().text())));
        }
    }

    private ApplyPlan plan(String nodes) {
        AppliedSource applied = cluster.applied(nodes);
        ApplyPlan plan = Planner.plan(applied.facts(), false);
        applied.check(plan, false);
        return plan;
    }

    private void edit() throws IOException {
        Files.writeString(source, "ssh: {user: deploy}\n", StandardOpenOption.APPEND);
    }

    private void changePasswords() throws IOException {
        Files.writeString(
                cluster.file(Passwords.FILE), "other_password: new\n", StandardOpenOption.APPEND);
    }

    @Test
    void theSameFileHasNothingToDo() {
        assertThat(plan(SAME).steps).isEmpty();
        assertThat(plan(GROWN).obstacles).isEmpty();
    }

    @Test
    void anotherFileNeedsTheAppliedOneInItsHistory() throws Exception {
        String applied = Files.readString(source);
        edit();
        Checkout.git(source.getParent(), "init -q . && git add . && git commit -qm older");
        assertThat(plan(GROWN).obstacles)
                .singleElement()
                .asString()
                .contains("another copy of this directory");
        assertThat(plan(SAME).steps).isEmpty();

        Files.writeString(source, applied);
        Checkout.git(source.getParent(), "commit -qam pulled");
        edit();
        assertThat(plan(GROWN).obstacles).isEmpty();
        assertThat(plan(SAME).steps).singleElement().isInstanceOf(AppliedSource.RecordRun.class);
    }

    @Test
    void otherPasswordsNeedACopyThatHasSeenTheAppliedOnes() throws IOException {
        changePasswords();
        assertThat(plan(GROWN).obstacles)
                .singleElement()
                .asString()
                .contains("has changed the passwords");
    }

    @Test
    void aRunWithNothingToDoAllowsTheNextEdit() throws IOException {
        cluster.applied(SAME).acknowledge();
        edit();
        changePasswords();
        assertThat(plan(GROWN).obstacles).isEmpty();
    }

    @Test
    void theHostsHaveTheBaseOfTheDynamicConfiguration() {
        cluster.hosts
                .get("h2")
                .putAll(Map.of("revision", "6 newer", "bootstrap", "dcs: {ttl: 41}"));
        cluster.hosts.get("h3").put("bootstrap", "dcs: {ttl: 40}");
        assertThat(cluster.facts(SAME).history().base().document()).isEqualTo(Map.of("ttl", 41));
    }
}
