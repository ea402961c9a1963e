package io.matriarch.postgres.server;

import io.matriarch.engine.codec.Json;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last dynamic configuration, kept in the data directory for a start without the store. */
public final class DynamicCache {
    private static final Logger log = LoggerFactory.getLogger(DynamicCache.class);

    private static final String NAME = "patroni.dynamic.json";

    private DynamicCache() {}

    /** Empty if there is none or it is unusable. */
    public static Map<String, Object> read(Path dataDirectory) {
        Path file = dataDirectory.resolve(NAME);
        try {
            return Files.exists(file) ? Json.object(Files.readString(file)) : Map.of();
        } catch (IOException | IllegalArgumentException e) {
            log.warn("could not read {}, ignoring it: {}", file, ErrorText.of(e));
            return Map.of();
        }
    }

    /** Does nothing to an empty data directory. */
    public static void write(Installation installation, Map<String, Object> document)
            throws IOException {
        Path directory = installation.dataPath();
        if (Files.exists(directory.resolve("PG_VERSION"))) {
            installation.files().update(directory.resolve(NAME), Json.compact(document));
        }
    }
}
