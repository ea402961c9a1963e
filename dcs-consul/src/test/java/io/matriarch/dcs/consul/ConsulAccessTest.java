package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.Opening;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code dc} and {@code consistency}: of whom the agent is asked to get its answers. */
@Tag("long")
@Tag("real")
class ConsulAccessTest {
    private static ConsulServers consul;

    @BeforeAll
    static void start() {
        consul = ConsulServers.start(ConsulBinary.newest(), 1);
    }

    @AfterAll
    static void stop() {
        if (consul != null) {
            consul.close();
        }
    }

    private static Dcs member(Map<String, Object> section) {
        return Opened.member(section, "a", Duration.ofSeconds(6));
    }

    @Test
    void theDataCenterIsAskedForByName() throws IOException {
        try (RecordingWay way = new RecordingWay(consul.host(0));
                Dcs dcs = member(Map.of("host", way.host(), "dc", "dc1"))) {
            leads(dcs);
            assertThat(way.queries("/v1/session/create"))
                    .isNotEmpty()
                    .allMatch(q -> q.contains("dc=dc1"));
            assertThat(way.queries("/v1/session/renew/"))
                    .isNotEmpty()
                    .allMatch(q -> q.contains("dc=dc1"));
            assertThat(way.queries("/v1/kv/")).isNotEmpty().allMatch(q -> q.contains("dc=dc1"));
            assertThat(way.queries("/v1/txn")).isNotEmpty().allMatch(q -> q.contains("dc=dc1"));
        }
    }

    @Test
    void aDataCenterThatDoesNotExistIsToldAtOnce() {
        try (Dcs dcs = member(Map.of("host", consul.host(0), "dc", "dc2"))) {
            long start = System.nanoTime();
            assertThatThrownBy(() -> dcs.read(Opening.SCOPE, Opening.within(5)))
                    .isInstanceOf(DcsException.Misconfigured.class)
                    .hasMessage(
                            "Consul data center \"dc2\" does not exist, the known data centers are"
                                    + " [\"dc1\"]; correct consul.dc");
            assertThatThrownBy(() -> dcs.touch(Opening.replica("a", "{}"), Opening.within(5)))
                    .isInstanceOf(DcsException.Misconfigured.class)
                    .hasMessageContaining("correct consul.dc");
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isLessThan(Duration.ofSeconds(3));
        }
    }

    /**
     * Whatever the operator chose for the other reads: a lease, guards and the own writes are what
     * they are with any choice.
     */
    @ParameterizedTest
    @CsvSource({"default,''", "consistent,consistent", "stale,stale"})
    void aMemberReadsWithTheChosenConsistency(String choice, String parameter) throws IOException {
        try (RecordingWay way = new RecordingWay(consul.host(0));
                Dcs dcs = member(Map.of("host", way.host(), "consistency", choice))) {
            dcs.read(Opening.SCOPE, Opening.within(5));
            dcs.read(Opening.SCOPE, Opening.within(5));
            assertThat(way.queries("/v1/kv/service/batman/"))
                    .filteredOn(q -> !q.contains("index="))
                    .contains(parameter.isEmpty() ? "recurse" : "recurse&" + parameter);
            assertThat(dcs.traits().linearizableReads()).isEqualTo(choice.equals("consistent"));
            leads(dcs);
            seesItsWrites(dcs);
            assertThat(way.queries("/v1/kv/service/batman/leader"))
                    .as("a proof asks a quorum")
                    .isNotEmpty()
                    .allMatch(q -> q.contains("consistent"));
        }
    }

    @Test
    void aReloadChangesTheConsistency() throws IOException {
        try (RecordingWay way = new RecordingWay(consul.host(0))) {
            Section before = new Section("consul", Map.of("host", way.host()));
            try (Dcs dcs = member(Map.of("host", way.host()))) {
                assertThat(dcs.reload(before, before.with("consistency", "consistent"))).isEmpty();
                assertThat(dcs.traits().linearizableReads()).isTrue();
                leads(dcs);
            }
        }
    }

    /** It would be another lease, in another store, of which the rest of the change may be. */
    @Test
    void anotherDataCenterWaitsForARestartWithAllThatChanged() {
        Section before = new Section("consul", Map.of("host", consul.host(0)));
        try (Dcs dcs = member(Map.of("host", consul.host(0)))) {
            Section now = before.with("dc", "dc2").with("port", 1).with("token", "of-dc2");
            assertThat(dcs.reload(before, now)).containsExactly("dc", "port", "token");
            leads(dcs);
        }
    }

    private static void leads(Dcs dcs) {
        Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
        Lease lease = dcs.acquire(seen, Opening.within(5)).applied().orElseThrow();
        assertThat(dcs.renew(seen, LeaderUpdate.NONE, Opening.within(5)).isApplied()).isTrue();
        assertThat(dcs.read(Opening.SCOPE, Opening.within(5)).leader()).contains("a");
        assertThat(dcs.release(lease, Optional.empty(), Opening.within(5)).isApplied()).isTrue();
        assertThat(dcs.read(Opening.SCOPE, Opening.within(5)).leader()).isEmpty();
    }

    private static void seesItsWrites(Dcs dcs) {
        Guard guard = Guard.any();
        for (int i = 0; i < 20; i++) {
            Optional<Value> value = Optional.of(Value.of("{\"n\":" + i + "}"));
            Version version =
                    dcs.write(EntryKind.CONFIG, value, guard, Opening.within(5))
                            .applied()
                            .orElseThrow();
            Snapshot seen = dcs.read(Opening.SCOPE, Opening.within(5));
            assertThat(seen.entry(EntryKind.CONFIG).orElseThrow().version()).isEqualTo(version);
            guard = Guard.version(version);
        }
    }
}
