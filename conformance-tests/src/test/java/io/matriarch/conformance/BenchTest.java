package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.matriarch.conformance.memory.MemoryDcsProvider;
import io.matriarch.conformance.memory.MemoryStore;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How a test's faults are undone. */
class BenchTest {
    private final AtomicInteger closed = new AtomicInteger();

    @Test
    void whatCannotBeUndoneKeepsNothingElseFromBeingUndone() {
        Bench bench = bench(new MemoryStore(Ticker.system()));
        bench.link();
        bench.link();
        Throwable thrown = catchThrowable(bench::close);
        assertThat(thrown).hasMessage("cannot be healed");
        assertThat(thrown.getSuppressed()).hasSize(1);
        assertThat(closed).hasValue(2);
    }

    private Bench bench(MemoryStore store) {
        Duration second = Duration.ofSeconds(1);
        return new Bench(
                new MemoryDcsProvider(store),
                new Section("memory", Map.of()),
                new StoreControl() {
                    @Override
                    public Set<Ability> abilities() {
                        return Set.of(Ability.LINK);
                    }

                    @Override
                    public Link link() {
                        return unhealable();
                    }
                },
                new Bench.Timing(second, second, second, second, second, Duration.ZERO),
                new Bench.Limits("/bench", Value.of("x"), false, false, false, false));
    }

    private Link unhealable() {
        return (Link)
                Proxy.newProxyInstance(
                        Link.class.getClassLoader(),
                        new Class<?>[] {Link.class},
                        (link, method, values) -> {
                            if (method.getName().equals("heal")) {
                                throw new IllegalStateException("cannot be healed");
                            }
                            closed.incrementAndGet();
                            return null;
                        });
    }
}
