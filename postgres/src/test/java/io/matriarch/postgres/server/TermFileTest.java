package io.matriarch.postgres.server;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.TermCodec;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.FormerMembers;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member remembers of terms and of the other members, in and beside its data directory. */
@Tag("real")
class TermFileTest {
    @TempDir Path base;

    @Test
    @Tag("long")
    void theTermSurvivesNewDataAndTheIdOnlyARewind() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            save(a, term(1, "a", "b"));
            b.useSlots = false;
            b.reopen();
            String empty = b.ports().files().memberId();
            Term term = term(2, "a", "b");
            save(b, term);
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            String id = b.ports().files().memberId();
            assertThat(id).isNotEqualTo(empty);
            assertRemembered(b, id, term);

            b.mustRun(new PostgresAction.Promote(0));
            b.sql("CHECKPOINT");
            a.sql("CREATE TABLE t (n int)");
            b.mustRun(new PostgresAction.Rewind(a.member(Role.PRIMARY)));
            b.mustRun(
                    new PostgresAction.StartStandby(
                            Optional.of(a.upstream()), Duration.ofSeconds(60), "start"));
            assertRemembered(b, id, term);

            CompletableFuture<?> reinit =
                    b.begin(
                            new PostgresAction.Reinitialize(
                                    a.member(Role.PRIMARY), true, a.upstream(), "reinitialize"));
            String renewed = b.ports().files().memberId();
            assertThat(renewed).as("before any data is replaced").isNotEqualTo(id);
            while (!reinit.isDone()) {
                term = term.numbered(2, term.revision() + 1);
                save(b, term);
                Thread.sleep(2);
            }
            Standbys.awaitReceived(a, b);
            assertRemembered(b, renewed, term);
        }
    }

    @Test
    void aCopiedOrDamagedFileIsReplaced() throws Exception {
        try (Node a = new Node(base, "a");
                LogLines log = new LogLines(TermFile.class)) {
            Path file = a.data().resolve("matriarch.term");
            Term term = term(3, "a");
            Files.createDirectory(a.data());
            save(a, term);
            assertThat(a.data()).isEmptyDirectory();
            Files.delete(a.data());
            a.mustRun(new PostgresAction.Bootstrap());
            String id = a.ports().files().memberId();
            assertRemembered(a, id, term);
            String owner = Files.readAllLines(file).get(0);
            assertThat(owner).endsWith("/a");

            a.postgres.close();
            Files.writeString(file, "other/a\n" + id + "\n" + TermCodec.text(term) + "\n");
            a.open();
            assertThat(a.ports().files().memberId()).isNotEqualTo(id);
            assertThat(a.ports().files().inheritedTerm()).isEmpty();
            assertThat(log.lines()).isEmpty();

            a.postgres.close();
            Files.write(file, new byte[] {-1, 0, -2});
            a.open();
            assertThat(a.ports().files().inheritedTerm()).isEmpty();
            assertThat(log.lines()).singleElement().asString().contains("WARN", "is damaged");
            byte[] replaced =
                    (owner + "\n" + a.ports().files().memberId() + "\n").getBytes("UTF-8");
            eventually().untilAsserted(() -> assertThat(file).hasBinaryContent(replaced));
        }
    }

    @Test
    void anEmptiedMemberKnowsTheOthersUntilTheOperatorOverridesIt() throws Exception {
        try (Node a = new Node(base, "it's a")) {
            save(a, term(1, a.name, "b"));
            save(a, term(2, a.name, "b", "c"));
            a.reopen();
            FormerMembers former = formerMembers(a);
            assertThat(former.apiUrls()).isEqualTo(Map.of("b", "http://b", "c", "http://c"));
            assertThat(former.overridden()).isFalse();

            assertThat(new ProcessBuilder("sh", "-c", former.overrideCommand()).start().waitFor())
                    .isZero();
            assertThat(formerMembers(a).overridden()).isTrue();
            a.programs = Map.of("initdb", "missing");
            a.reopen();
            assertThat(a.run(new PostgresAction.Bootstrap()).succeeded()).isFalse();
            assertThat(a.home.resolve("data.bootstrap")).doesNotExist();
            assertThat(formerMembers(a).overridden()).isFalse();
        }
    }

    /** Directories that are not empty take the place of files: root ignores permissions. */
    @Test
    void filesThatCannotBeChangedAreReportedOnce() throws Exception {
        try (Node a = new Node(base, "a");
                LogLines log = new LogLines(FormerMembersFile.class)) {
            Files.createDirectories(a.home.resolve("data.members.new/blocked"));
            save(a, term(1, "a", "b"));
            save(a, term(2, "a", "c"));
            assertThat(log.lines()).singleElement().asString().startsWith("INFO could not write");

            Files.createDirectories(a.home.resolve("data.bootstrap/blocked"));
            assertThat(formerMembers(a).overridden()).isTrue();
            Path data = Files.createFile(Files.createDirectory(a.data()).resolve("PG_VERSION"));
            a.observe();
            a.observe();
            Files.delete(data);
            assertThat(formerMembers(a).overridden()).isFalse();
            assertThat(log.lines())
                    .hasSize(2)
                    .last()
                    .asString()
                    .startsWith("WARN could not remove");
        }
    }

    private static FormerMembers formerMembers(Node node) {
        node.observe();
        return node.ports().files().formerMembers();
    }

    private static void assertRemembered(Node node, String id, Term term) {
        node.reopen();
        assertThat(node.ports().files().memberId()).isEqualTo(id);
        assertThat(node.ports().files().inheritedTerm()).contains(term);
    }

    private static void save(Node node, Term term) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        node.ports().files().saveTerm(term, () -> done.complete(null));
        done.get(60, TimeUnit.SECONDS);
    }

    private static Term term(long number, String... names) {
        TreeMap<String, Term.Identity> members = new TreeMap<>();
        for (String name : names) {
            members.put(
                    name, new Term.Identity(Optional.empty(), "http://" + name, "postgres://x"));
        }
        Term.Timelines timelines =
                new Term.Timelines(Branch.FIRST, 1, Optional.empty(), Optional.empty());
        return new Term(
                "7",
                number,
                0,
                names[0],
                timelines,
                SyncState.NONE,
                new TreeSet<>(),
                members,
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                Set.of());
    }
}
