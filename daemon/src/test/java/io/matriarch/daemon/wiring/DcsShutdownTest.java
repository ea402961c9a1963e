package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.Ticker;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class DcsShutdownTest {
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private DcsShutdown of(Runnable prepareToClose) {
        Object backend =
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(),
                        new Class<?>[] {Dcs.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("prepareToClose")) {
                                prepareToClose.run();
                            }
                            calls.add(method.getName());
                            return null;
                        });
        return new DcsShutdown((Dcs) backend, Ticker.system());
    }

    @Test
    void aBackendThatFailsIsClosed() {
        of(() -> {
                    throw new IllegalStateException("a defect");
                })
                .close();
        assertThat(calls).containsExactly("close");
    }

    @Test
    void aBackendThatHangsIsClosed() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        of(released::join).close();
        assertThat(calls).containsExactly("close");
        released.complete(null);
    }
}
