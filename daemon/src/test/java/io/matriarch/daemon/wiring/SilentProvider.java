package io.matriarch.daemon.wiring;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/** A store that never answers, and notes what its clients are told. */
public final class SilentProvider implements DcsProvider {
    static final String NAME = "silent";

    /** A request fails when it gets a permit. */
    static final Semaphore TIMEOUTS = new Semaphore(0);

    static final BlockingQueue<String> READ = new LinkedBlockingQueue<>();
    static final BlockingQueue<Set<String>> RELOADED = new LinkedBlockingQueue<>();

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Dcs open(DcsConfig config, DcsListener listener) {
        return (Dcs)
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(),
                        new Class<?>[] {Dcs.class},
                        (proxy, method, arguments) -> answer(method.getName(), arguments));
    }

    private static Object answer(String method, Object[] arguments) {
        switch (method) {
            case "close":
                return null;
            case "reload":
                RELOADED.add(((Section) arguments[1]).differences((Section) arguments[0]));
                return Set.of();
            default:
                READ.add(method);
                TIMEOUTS.acquireUninterruptibly();
                throw new DcsException.NotApplied("it is silent");
        }
    }
}
