package io.matriarch.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.FinalPosition;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.RestoreTestResult;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys that each release has written to the DCS. */
class ReleaseKeysTest {
    private static Map<String, String> keys(String file) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of("../dev/release-samples", file))) {
            String[] pair = line.split(" ", 2);
            keys.put(pair[0], pair[1]);
        }
        return keys;
    }

    private static ClusterView view(Map<String, String> keys) {
        Map<EntryKind, Entry> entries = new HashMap<>();
        SortedMap<String, Entry> members = new TreeMap<>();
        keys.forEach(
                (key, text) -> {
                    EntryKind kind = EntryKind.ofKey(key).orElseThrow();
                    Entry entry = new Entry(kind, text, new Version("1"), Optional.empty());
                    if (kind == EntryKind.MEMBER) {
                        members.put(key.substring("members/".length()), entry);
                    } else {
                        entries.put(kind, entry);
                    }
                });
        return ClusterCodec.view(new Snapshot(entries, members, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "72babd6, false, false",
        "8fb68d3f, true, false",
        "defdaa03, true, true",
        "602306fa, true, true",
        "2509132e, true, true",
        "41ff4aca, true, true",
        "b2202e93, true, true"
    })
    void theClusterAfterASwitchover(String release, boolean synchronous, boolean terms)
            throws IOException {
        Map<String, String> keys = keys(release + "/keys.txt");
        ClusterView view = view(keys);
        assertThat(view.systemId()).contains(keys.get("initialize"));
        assertThat(view.leader()).contains("pg2");
        assertThat(view.timeline()).isEqualTo(3);
        assertThat(view.history().orElseThrow())
                .extracting(HistoryLine::newLeader)
                .containsExactly(Optional.of("pg1"), Optional.of("pg2"));
        FailoverRequest request = view.failover().orElseThrow();
        assertThat(request.candidate()).contains("pg1");
        assertThat(request.scheduledAt().orElseThrow()).isEqualTo("2099-01-02T03:04:05+01:00");
        assertThat(view.sync().voters().contains("pg1")).isEqualTo(synchronous);

        Member leader = view.members().get("pg2");
        assertThat(leader.role()).contains(Role.PRIMARY);
        assertThat(leader.connUrl()).contains("postgres://localhost:5002/postgres");
        assertThat(leader.term().isPresent()).isEqualTo(terms);
        Member replica = view.members().get("pg1");
        assertThat(replica.role()).contains(Role.REPLICA);
        assertThat(replica.isRunning()).isTrue();
        assertThat(replica.tags().failoverPriority()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "602306fa, 88093752, 88093752, 88093184",
        "2509132e, 88093864, 88093864, 88093184",
        "41ff4aca, 88093640, 88093640, 88093640",
        "b2202e93, 88093520, 0, 88093184"
    })
    void theFloorTheSitesAndTheLogicalSlots(String release, long lsn, long listed, long inTerm)
            throws IOException {
        ClusterView view = view(keys(release + "/keys.txt"));
        Floor floor = view.status().floor().orElseThrow();
        assertThat(view.systemId()).contains(floor.systemId());
        assertThat(floor.term()).isEqualTo(3);
        assertThat(floor.position().branch().timeline()).isEqualTo(3);
        assertThat(floor.position().end().bytes()).isEqualTo(lsn);
        assertThat(floor.listed().bytes()).isEqualTo(listed);
        assertThat(floor.end()).isEmpty();
        assertThat(view.status().currentSite()).contains("east");
        assertThat(view.status().logicalSlots().required()).containsExactly("changes");

        Member leader = view.members().get("pg2");
        assertThat(leader.term().orElseThrow().floor().orElseThrow().bytes()).isEqualTo(inTerm);
        assertThat(leader.site()).contains("east");
    }

    @ParameterizedTest
    @ValueSource(strings = {"602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theProgressOfARestore(String release) throws IOException {
        ClusterView view = view(keys(release + "/keys-restored.txt"));
        MaintenanceRun run = MaintenanceRunCodec.read(view).orElseThrow();
        assertThat(run.procedure()).isEqualTo("restore");
        assertThat(run.steps()).isNotEmpty().allMatch(MaintenanceRun.Step::done);
        RestoreOrder order = RestoreOrder.in(run.data());
        assertThat(order.members()).containsExactly("pg2", "pg1");
        assertThat(order.target().value()).isEqualTo("before_mistake");
        assertThat(order.cutover().serving()).contains(DataSet.RESTORED);
        assertThat(RestoreTestResult.in(view.config().orElseThrow()).lastSuccess()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"defdaa03", "602306fa", "2509132e", "41ff4aca", "b2202e93"})
    void theProgressOfAMajorUpgrade(String release) throws IOException {
        MaintenanceRun run =
                MaintenanceRunCodec.read(view(keys(release + "/keys-upgraded.txt"))).orElseThrow();
        assertThat(run.procedure()).isEqualTo("major upgrade");
        assertThat(run.steps()).hasSize(7).allMatch(MaintenanceRun.Step::done);
        assertThat(run.steps().get(2).title()).isEqualTo("run pg_upgrade --link on pg1");
        assertThat(run.owner()).isEmpty();
    }

    @Test
    void aCrashHandover() throws IOException {
        FinalPosition release =
                view(keys("b2202e93/keys-handover.txt")).status().finalPosition().orElseThrow();
        assertThat(release.leader()).isEqualTo("pg2");
        assertThat(release.successor()).contains("pg1");
        assertThat(release.end().branch().timeline()).isEqualTo(4);
        assertThat(release.end().end()).hasToString("0/13000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"41ff4aca", "b2202e93"})
    void aHostDefectAndAFailedRestoreTest(String release) throws IOException {
        ClusterView view = view(keys(release + "/keys-failures.txt"));
        HostDefect defect = view.members().get("pg1").defects().orElseThrow().get(0);
        assertThat(defect.code()).isEqualTo("file_missing");
        assertThat(defect.stopsLogins()).isFalse();
        assertThat(defect.need()).contains("/var/tmp/sample/lost.so");

        RestoreTestResult test = RestoreTestResult.in(view.config().orElseThrow());
        assertThat(test.failures()).isEqualTo(1);
        assertThat(test.error().orElseThrow()).contains("base.tar");
        assertThat(test.lastFailure().orElseThrow()).isAfter(test.lastSuccess().orElseThrow());
    }

    /** If a field were lost or misread, it would differ when the key is written again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "72babd6/keys.txt",
                "8fb68d3f/keys.txt",
                "defdaa03/keys.txt",
                "defdaa03/keys-upgraded.txt",
                "602306fa/keys.txt",
                "602306fa/keys-restored.txt",
                "602306fa/keys-upgraded.txt",
                "2509132e/keys.txt",
                "2509132e/keys-restored.txt",
                "2509132e/keys-upgraded.txt",
                "41ff4aca/keys.txt",
                "41ff4aca/keys-restored.txt",
                "41ff4aca/keys-failures.txt",
                "41ff4aca/keys-upgraded.txt",
                "b2202e93/keys.txt",
                "b2202e93/keys-restored.txt",
                "b2202e93/keys-failures.txt",
                "b2202e93/keys-handover.txt",
                "b2202e93/keys-upgraded.txt"
            })
    void everyFieldIsRead(String file) throws IOException {
        Map<String, String> keys = keys(file);
        ClusterView view = view(keys);
        assertThat(keys).containsKeys("config", "status", "members/pg1", "members/pg2");
        keys.forEach(
                (key, text) ->
                        assertThat(withoutVersions(written(view, key)))
                                .as(key)
                                .isEqualTo(withoutVersions(text)));
    }

    private static String written(ClusterView view, String key) {
        return switch (key) {
            case "config" -> ClusterCodec.config(view.config().orElseThrow()).text();
            case "failover" ->
                    view.failover()
                            .map(ClusterCodec::failover)
                            .orElse(ClusterCodec.noFailover())
                            .text();
            case "failsafe" -> ClusterCodec.failsafe(view.failsafe()).text();
            case "history" -> ClusterCodec.history(view.history().orElseThrow()).text();
            case "initialize" -> view.systemId().orElseThrow();
            case "leader" -> view.leader().orElseThrow();
            case "status" -> ClusterCodec.status(view.status()).text();
            case "sync" -> ClusterCodec.sync(view.sync()).text();
            default ->
                    ClusterCodec.member(view.members().get(key.substring("members/".length())))
                            .value()
                            .text();
        };
    }

    /** A member always writes its own version. */
    private static String withoutVersions(String text) {
        return text.replaceAll("version\":\"[^\"]*\"", "version\":\"\"");
    }
}
