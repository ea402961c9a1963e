package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameCheckedDcsTest {
    private final List<String> calls = new ArrayList<>();
    private final Snapshot keys =
            SnapshotDocument.snapshot(
                    Map.of("members/a", "{\"api_url\": \"http://a:8008/patroni\"}"));
    private Optional<DcsException> failure = Optional.empty();
    private boolean otherDaemon;

    private NameCheckedDcs open(boolean managesServer) {
        Object backend =
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(),
                        new Class<?>[] {Dcs.class},
                        (proxy, method, arguments) -> {
                            calls.add(method.getName());
                            if (failure.isPresent()) {
                                throw failure.get();
                            }
                            return method.getName().equals("read") ? keys : null;
                        });
        return new NameCheckedDcs((Dcs) backend, "a", url -> otherDaemon, managesServer);
    }

    private void assertWritesAreRefused(Dcs dcs) {
        for (Method method : Dcs.class.getMethods()) {
            if (method.getReturnType() == Outcome.class) {
                assertThatThrownBy(() -> method.invoke(dcs, new Object[method.getParameterCount()]))
                        .hasCauseInstanceOf(DcsException.NotApplied.class);
            }
        }
        assertThat(calls).isSubsetOf("read");
    }

    @Test
    void writesWaitForTheFirstRead() {
        NameCheckedDcs dcs = open(false);
        assertWritesAreRefused(dcs);
        assertThat(dcs.read(null, null)).isSameAs(keys);
        dcs.touch(null, null);
        assertThat(calls).containsExactly("read", "touch");
    }

    /** A method that a wrapper inherits would never reach the backend. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.matriarch.daemon.wiring.NameCheckedDcs",
                "io.matriarch.engine.plugin.PluginDcs"
            })
    void aWrapperInheritsNoDefaultMethod(String wrapper) throws ClassNotFoundException {
        assertThat(Class.forName(wrapper).getMethods()).noneMatch(Method::isDefault);
    }

    @Test
    void aDuplicateNameIsFinal() {
        NameCheckedDcs dcs = open(true);
        for (boolean responds : List.of(true, false)) {
            otherDaemon = responds;
            assertThatThrownBy(() -> dcs.read(null, null))
                    .hasMessageContaining("already a node named 'a'");
        }
        assertWritesAreRefused(dcs);
        assertThat(dcs.rejection()).isDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMisconfiguredDcsDoesNotStopAServerThatWasRunning(boolean managesServer) {
        NameCheckedDcs dcs = open(managesServer);
        failure = Optional.of(new DcsException.Misconfigured("wrong password"));
        assertThatThrownBy(() -> dcs.read(null, null)).isSameAs(failure.get());
        assertThat(dcs.rejection().isDone()).isNotEqualTo(managesServer);
    }
}
