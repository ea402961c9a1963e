package io.matriarch.dcs.raft;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hosts that the clusters' members have published in their member keys. A member that is no
 * voter loses its key while it is stopped, and must be able to return. So the last hosts of each
 * member are kept in a file, with one line for each member. Thread-safe.
 */
final class MemberHosts {
    private static final Logger LOG = LoggerFactory.getLogger(MemberHosts.class);
    private static final Pattern URL =
            Pattern.compile(
                    "\"(?:api|conn)_url\"\\s*:\\s*\"\\w+://(?:\\[([\\p{XDigit}:.]+)]|([\\w.-]+))");

    private final Path file;

    /** Comma-separated hosts, by the member's key. */
    private volatile Map<String, String> hosts;

    private boolean unsaved;
    private boolean failed;

    MemberHosts(Path file) {
        this.file = file;
        this.hosts = read(file);
        this.unsaved = !isSaved();
    }

    private static Map<String, String> read(Path file) {
        Map<String, String> saved = new TreeMap<>();
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                String[] fields = line.split(" ", 2);
                if (fields.length == 2) {
                    saved.put(fields[1], fields[0]);
                }
            }
        } catch (IOException e) {
            LOG.warn("could not read file \"{}\": {}", file, ErrorText.of(e));
        }
        return saved;
    }

    /** Whether the file exists. Releases up to 0.4.0 wrote none. */
    boolean isSaved() {
        return Files.exists(file);
    }

    List<String> all() {
        return hosts.values().stream().flatMap(list -> List.of(list.split(",")).stream()).toList();
    }

    /**
     * @param memberKeys the values of the current member keys, by their paths
     */
    synchronized void update(Map<String, String> memberKeys) {
        Map<String, String> next = new TreeMap<>(hosts);
        memberKeys.forEach(
                (key, value) -> {
                    String published =
                            URL.matcher(value)
                                    .results()
                                    .map(url -> url.group(url.group(1) == null ? 2 : 1))
                                    .distinct()
                                    .collect(Collectors.joining(","));
                    if (!published.isEmpty()) {
                        next.put(key.replaceAll("\\R", " "), published);
                    }
                });
        unsaved |= !next.equals(hosts);
        hosts = next;
    }

    /** Writes the file if it is missing or outdated. */
    synchronized void save() {
        if (!unsaved) {
            return;
        }
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Files.write(
                    temporary,
                    hosts.entrySet().stream()
                            .map(it -> it.getValue() + " " + it.getKey())
                            .toList());
            SnapshotFiles.force(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            unsaved = false;
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("could not write file \"{}\": {}; retrying", file, ErrorText.of(e));
            }
            failed = true;
        }
    }
}
