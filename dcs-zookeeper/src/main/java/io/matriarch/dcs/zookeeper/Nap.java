package io.matriarch.dcs.zookeeper;

import io.matriarch.spi.ErrorText;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The library sleeps for up to a second between asking for a server and connecting to it, unless it
 * takes the connection for its first. No setting changes that, so the field is set that says so; it
 * has no other use.
 */
final class Nap {
    private static final Logger LOG = LoggerFactory.getLogger(Nap.class);

    static final Duration LONGEST = Duration.ofSeconds(1);

    /** Empty with a release of the library that lacks it, which only costs time. */
    static final Optional<Field> FIRST = find();

    private Nap() {}

    private static Optional<Field> find() {
        try {
            Field first =
                    Class.forName("org.apache.zookeeper.ClientCnxn$SendThread")
                            .getDeclaredField("isFirstConnect");
            first.setAccessible(true);
            return Optional.of(first);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "could not disable the reconnect delay of the ZooKeeper client, so reconnecting"
                            + " may take up to 1 s longer: {}",
                    ErrorText.of(e));
            return Optional.empty();
        }
    }

    /** Holds until a server accepts a connection. Only on the sending thread. */
    static void skip() {
        try {
            if (FIRST.isPresent()) {
                FIRST.get().setBoolean(Thread.currentThread(), true);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the field was made accessible", e);
        }
    }
}
