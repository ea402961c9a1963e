package io.matriarch.postgres.server;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * PostgreSQL's own translations of the messages that {@link ServerLog} looks for. All installed
 * languages are read, because one log can have several: the postmaster uses that of its environment
 * until it has read {@code lc_messages}.
 */
public final class MessageCatalogs {

    private static final Logger LOG = LoggerFactory.getLogger(MessageCatalogs.class);
    private static final int MAGIC = 0x950412de;

    private final Supplier<Installation> installation;
    private Translations translations = new Translations(Map.of());
    private int major = -1;

    public MessageCatalogs(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /** The first call for a major version reads about 10 MB. */
    public synchronized Translations translations() {
        int current = installation.get().directory().major();
        if (major != current) {
            major = current;
            Map<String, String> originals = new HashMap<>();
            localeDirectories().forEach(directory -> readAll(directory, originals));
            translations = new Translations(originals);
        }
        return translations;
    }

    /**
     * Debian and Ubuntu have the catalogs in /usr/share, and other builds beside their programs.
     */
    private Stream<Path> localeDirectories() {
        String binDir = installation.get().binDir();
        String programs = binDir.isEmpty() ? System.getenv().getOrDefault("PATH", "") : binDir;
        return Stream.concat(
                        Stream.of(programs.split(":"))
                                .map(bin -> Path.of(bin, "../share/locale").normalize()),
                        Stream.of(
                                Path.of("/usr/share/locale"),
                                Path.of("/usr/share/locale-langpack")))
                .distinct()
                .filter(Files::isDirectory);
    }

    private void readAll(Path directory, Map<String, String> originals) {
        // Each language has the same 6,000 English texts, so each is examined only once.
        Map<String, Boolean> needed = new HashMap<>();
        try {
            for (Path language : new DataDirectory(directory).entries()) {
                Path file = language.resolve("LC_MESSAGES/postgres-" + major + ".mo");
                if (Files.isRegularFile(file)) {
                    read(ByteBuffer.wrap(Files.readAllBytes(file)), needed, originals);
                }
            }
        } catch (IOException | IndexOutOfBoundsException e) {
            LOG.info(
                    "could not read PostgreSQL's translations in \"{}\": {}",
                    directory,
                    ErrorText.of(e));
        }
    }

    /**
     * A file of GNU gettext has two parallel tables, with the length and the offset of each text.
     */
    private static void read(
            ByteBuffer file, Map<String, Boolean> needed, Map<String, String> originals) {
        file.order(file.getInt(0) == MAGIC ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        int count = file.getInt(8);
        int englishTable = file.getInt(12);
        int translatedTable = file.getInt(16);
        for (int i = 0; i < count; i++) {
            String english = text(file, englishTable + 8 * i);
            if (needed.computeIfAbsent(
                    english, it -> Translations.isLabel(it) || ServerLog.looksFor(it))) {
                originals.put(text(file, translatedTable + 8 * i), english);
            }
        }
    }

    private static String text(ByteBuffer file, int entry) {
        return new String(
                file.array(), file.getInt(entry + 4), file.getInt(entry), StandardCharsets.UTF_8);
    }
}
