package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each restore is along timeline 2. Timeline 0 stands for a member key without one. */
class CurrentWalTest {
    private static final String SYSTEM_ID = "7000000000000000001";

    private final List<String> warnings = new ArrayList<>();
    private final FakeCluster cluster = new FakeCluster();

    /** A daemon of an earlier release responds without a timeline. */
    @ParameterizedTest
    @CsvSource({
        "2,2,true,0/50",
        "2,,true,0/50",
        "0,2,true,0/50",
        "0,3,true,",
        "0,,true,",
        "2,3,true,",
        "3,3,false,"
    })
    void usesOnlyAPositionOnTheRestoredTimeline(
            int inKey, Long inResponse, boolean asked, String position) throws IOException {
        cluster.view = view("running", inKey);
        cluster.response = Optional.of(new Archived("0/50", Optional.ofNullable(inResponse)));

        assertThat(archive(SYSTEM_ID, true))
                .isEqualTo(Optional.ofNullable(position).map(Lsn::parse));
        assertThat(cluster.asked).isEqualTo(asked);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2,2", "2,0", "0,2"})
    void failsIfAPrimaryWithAStatusCannotArchive(int before, int after) {
        cluster.view = view("running", before);
        cluster.viewAfterRequest = view("running", after);

        assertThatThrownBy(() -> archive(SYSTEM_ID, true))
                .hasMessage("could not archive the primary's current WAL: no response");
    }

    @ParameterizedTest
    @CsvSource({"0,true", "2,false"})
    void warnsIfThePrimaryIsHungOrArchivingIsOptional(int inKey, boolean required)
            throws IOException {
        cluster.view = view("running", inKey);
        cluster.viewAfterRequest = cluster.view;

        assertThat(archive(SYSTEM_ID, required)).isEmpty();
        assertThat(warnings)
                .containsExactly(
                        "Warning: could not archive the primary's current WAL: no response. The archive may lack the newest commits.");
    }

    @Test
    void saysThatNoPrimaryIsRunning() throws IOException {
        cluster.view = view("stopped", 0);

        assertThat(archive(SYSTEM_ID, true)).isEmpty();
        assertThat(cluster.asked).isFalse();
        assertThat(warnings).singleElement().asString().startsWith("No primary is running");
    }

    @Test
    void doesNotAskThePrimaryOfAnotherDatabaseSystem() throws IOException {
        cluster.view = view("running", 2);

        assertThat(archive("7000000000000000002", true)).isEmpty();
        assertThat(cluster.asked).isFalse();
        assertThat(warnings).isEmpty();
    }

    private Optional<Lsn> archive(String systemId, boolean required) throws IOException {
        return new CurrentWal(cluster, new Cancellation(), warnings).archive(systemId, 2, required);
    }

    private static ClusterView view(String state, int timeline) {
        String key =
                "{\"role\": \"primary\", \"state\": \"%s\"%s}"
                        .formatted(state, timeline > 0 ? ", \"timeline\": " + timeline : "");
        return ClusterCodec.view(
                new Snapshot(
                        Map.of(
                                EntryKind.INITIALIZE,
                                entry(EntryKind.INITIALIZE, SYSTEM_ID),
                                EntryKind.LEADER,
                                entry(EntryKind.LEADER, "node1")),
                        new TreeMap<>(Map.of("node1", entry(EntryKind.MEMBER, key))),
                        0));
    }

    private static Entry entry(EntryKind kind, String text) {
        return new Entry(kind, text, new Version("1"), Optional.empty());
    }

    private static final class FakeCluster implements RestoreCluster {
        ClusterView view;
        ClusterView viewAfterRequest;
        Optional<Archived> response = Optional.empty();
        boolean asked;

        @Override
        public ClusterView read() {
            return asked ? viewAfterRequest : view;
        }

        @Override
        public Archived archiveWal(String leader) throws IOException {
            asked = true;
            return response.orElseThrow(() -> new IOException("no response"));
        }

        @Override
        public Optional<String> poolerRole() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void replaceSettings(Map<String, Object> settings) {
            throw new UnsupportedOperationException();
        }

        @Override
        public EffectiveConfig config() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void register(String systemId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void awaitHaLoop(Optional<String> systemId) {
            throw new UnsupportedOperationException();
        }
    }
}
