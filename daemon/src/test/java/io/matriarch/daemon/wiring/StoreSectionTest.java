package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreSectionTest {
    private static final Section OPENED = section("host", "a", "token", "one");

    private final Heard heard = new Heard(StoreSection.class);
    private final List<Set<String>> asked = new ArrayList<>();

    @AfterEach
    void close() {
        heard.close();
    }

    private static Section section(Object... pairs) {
        Section section = new Section("consul", Map.of());
        for (int i = 0; i < pairs.length; i += 2) {
            section = section.with((String) pairs[i], pairs[i + 1]);
        }
        return section;
    }

    /** A backend that can change its token only. */
    private StoreSection store() {
        return store(
                (inForce, wanted) -> {
                    Set<String> changed = wanted.differences(inForce);
                    asked.add(Set.copyOf(changed));
                    changed.remove("token");
                    return Set.copyOf(changed);
                });
    }

    private StoreSection store(BiFunction<Section, Section, Set<String>> backend) {
        return new StoreSection(backend, OPENED);
    }

    @Test
    void whatIsAppliedAndWhatWaitsAreToldWithoutValues() {
        StoreSection store = store();
        store.reload(section("host", "b", "token", "two"));
        assertThat(heard.lines())
                .containsExactly(
                        "INFO applied the change of consul.token",
                        "WARN the change of consul.host requires a restart of the daemon");
        store.reload(section("host", "b", "token", "two"));
        assertThat(heard.lines())
                .containsExactly("WARN the change of consul.host requires a restart of the daemon");
        store.reload(section("host", "a", "token", "two"));
        assertThat(heard.lines()).isEmpty();
        assertThat(asked).containsExactly(Set.of("host", "token"), Set.of("host"));
    }

    @Test
    void anotherStoreWantsARestart() {
        store().reload(new Section("etcd3", Map.of("host", "a")));
        assertThat(heard.lines())
                .containsExactly(
                        "WARN the DCS cannot be changed from consul to etcd3 without restarting the"
                                + " daemon");
        assertThat(asked).isEmpty();
    }

    @Test
    void whatCannotBeUsedChangesNothing() {
        StoreSection store =
                store(
                        (inForce, wanted) -> {
                            asked.add(wanted.differences(inForce));
                            throw new DcsException.Misconfigured("consul.token is bad");
                        });
        store.reload(section("host", "a", "token", "two"));
        assertThat(heard.lines())
                .containsExactly(
                        "ERROR could not reload the DCS settings, keeping the old ones:"
                                + " consul.token is bad");
        store.reload(section("host", "a", "token", "two"));
        assertThat(asked).containsExactly(Set.of("token"), Set.of("token"));
    }

    @Test
    void aDefectOfABackendStopsNobody() {
        StoreSection store =
                store(
                        (inForce, wanted) -> {
                            throw new IllegalStateException("a defect");
                        });
        store.reload(section("host", "b"));
        assertThat(heard.lines())
                .containsExactly(
                        "ERROR could not reload the DCS settings, keeping the old ones: unexpected"
                                + " error in the DCS backend");
    }
}
