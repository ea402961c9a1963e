package io.matriarch.conformance.clock;

import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsProvider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.util.Enumeration;

/**
 * Loads the classes of a plug-in and of its libraries a second time, with a wall clock that is
 * {@link ShiftedTime#AHEAD} of the machine's. The JDK, the SPI and the logging API stay shared, and
 * the monotonic clock is unchanged.
 */
public final class ShiftedClassLoader extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private final ClassLoader source;

    /** Copies the classes that this loader can see. */
    public ShiftedClassLoader(ClassLoader source) {
        super("shifted-wall-clock", getPlatformClassLoader());
        this.source = source;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.startsWith("io.matriarch.spi.")
                || name.startsWith("org.slf4j.")
                || name.equals(ShiftedTime.class.getName())) {
            return ShiftedTime.class.getClassLoader().loadClass(name);
        }
        try (InputStream file = source.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] rewritten = ClockRewriter.rewrite(file.readAllBytes());
            return defineClass(name, rewritten, 0, rewritten.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    protected URL findResource(String name) {
        return source.getResource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
        return source.getResources(name);
    }

    /** The provider and its instances, called with this context class loader, as in the daemon. */
    public DcsProvider inContext(DcsProvider provider) {
        return inContext(DcsProvider.class, provider);
    }

    private <T> T inContext(Class<T> type, T target) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    Thread thread = Thread.currentThread();
                    ClassLoader before = thread.getContextClassLoader();
                    thread.setContextClassLoader(this);
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Dcs dcs ? inContext(Dcs.class, dcs) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        thread.setContextClassLoader(before);
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
