package io.matriarch.daemon.wiring;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Section;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A store that never answers, and notes what its clients are told. */
public final class SilentProvider implements DcsProvider {
    static final String NAME = "silent";

    /** The backends, in the order in which they were opened. */
    static final BlockingQueue<Backend> OPENED = new LinkedBlockingQueue<>();

    /** One opened backend. */
    static final class Backend {
        /** Requests block until this is complete, and then throw its value. */
        final CompletableFuture<DcsException> failure = new CompletableFuture<>();

        /** The names of the methods that were called, except for traits and reconfigure. */
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        final BlockingQueue<Set<String>> reloaded = new LinkedBlockingQueue<>();

        void timeOut() {
            failure.complete(new DcsException.NotApplied("it is silent"));
        }

        private Object answer(String method, Object[] arguments) {
            switch (method) {
                case "traits":
                    return new DcsTraits(
                            Duration.ofSeconds(30), Duration.ofSeconds(1), false, true, "");
                case "reconfigure":
                    return null;
                case "prepareToClose", "close":
                    calls.add(method);
                    return null;
                case "reload":
                    reloaded.add(((Section) arguments[1]).differences((Section) arguments[0]));
                    return Set.of();
                default:
                    calls.add(method);
                    throw failure.join();
            }
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Dcs open(DcsConfig config, DcsListener listener) {
        Backend backend = new Backend();
        OPENED.add(backend);
        return (Dcs)
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(),
                        new Class<?>[] {Dcs.class},
                        (proxy, method, arguments) -> backend.answer(method.getName(), arguments));
    }
}
