package io.matriarch.postgres.server;

import io.matriarch.engine.port.ControlData;
import io.matriarch.postgres.os.Commands;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output of pg_controldata, which runs again only when pg_control has changed. Thread-safe. */
public final class ControlDataCache {
    private static final Logger log = LoggerFactory.getLogger(ControlDataCache.class);

    private record Known<T>(FileTime modified, T value) {}

    private final Supplier<Installation> installation;
    private Optional<Known<Map<String, String>>> output = Optional.empty();
    private volatile Optional<Known<ControlData>> shutdown = Optional.empty();

    ControlDataCache(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** All fields by their labels; empty if they cannot be read. */
    public synchronized Map<String, String> values() {
        Optional<FileTime> modified = modified();
        if (modified.isEmpty()) {
            return Map.of();
        }
        if (current(output, modified).filter(values -> !values.isEmpty()).isEmpty()) {
            output = Optional.of(new Known<>(modified.get(), runTool()));
        }
        return output.orElseThrow().value();
    }

    /** The fields that the HA loop needs; empty if they cannot be read. */
    public Optional<ControlData> data() {
        return current(shutdown, modified()).or(() -> ControlFile.data(values()));
    }

    /**
     * Updates {@link #data} after a clean shutdown without running pg_controldata, because a
     * switchover is waiting for it.
     *
     * @param before from just before the shutdown
     */
    public void updateAfterShutdown(ControlData before) {
        Optional<FileTime> modified = modified();
        Optional<ControlFile.Head> head =
                ControlFile.head(installation.get())
                        .filter(it -> it.state() == ControlFile.State.SHUT_DOWN);
        if (modified.isPresent() && head.isPresent()) {
            ControlData after =
                    new ControlData(
                            head.get().state().text(),
                            head.get().timeline(),
                            head.get().checkpoint(),
                            before.rewindable());
            shutdown = Optional.of(new Known<>(modified.get(), after));
        }
    }

    private static <T> Optional<T> current(Optional<Known<T>> known, Optional<FileTime> modified) {
        return known.filter(it -> modified.equals(Optional.of(it.modified()))).map(Known::value);
    }

    private Optional<FileTime> modified() {
        try {
            return Optional.of(
                    Files.getLastModifiedTime(
                            installation.get().dataPath().resolve("global/pg_control")));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            log.warn("could not read pg_control: {}", ErrorText.of(e));
            return Optional.empty();
        }
    }

    private Map<String, String> runTool() {
        try {
            Commands.Result result =
                    installation
                            .get()
                            .runTool(
                                    "pg_controldata",
                                    List.of(installation.get().config().dataDir()));
            if (result.ok()) {
                return ControlFile.parse(result.output());
            }
            log.warn("pg_controldata failed: {}", result.lastLine());
        } catch (IOException e) {
            log.warn("could not read pg_control: {}", ErrorText.of(e));
        }
        return Map.of();
    }
}
