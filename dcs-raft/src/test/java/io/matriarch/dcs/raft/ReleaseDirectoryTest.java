package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter in this process starts on the Raft directory that each release has written. */
@Tag("real")
class ReleaseDirectoryTest {
    private static final Path SAMPLES = Path.of("../dev/release-samples");
    private static final Scope SCOPE = new Scope("/db", "2024");
    private static final String VOTER = "127.0.0.1:2001";

    @TempDir private Path directory;

    /** The directory was copied while the voter ran, so it has a snapshot and an open log. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "72babd6",
                "8fb68d3f",
                "defdaa03",
                "602306fa",
                "2509132e",
                "41ff4aca",
                "b2202e93"
            })
    void allKeysAreThere(String release) throws IOException {
        Map<String, String> keys = keysIn(release + "/raft.zip");
        Map<String, String> recorded = recordedKeys(release + "/keys.txt");
        assertThat(keys).isEqualTo(recorded).containsEntry("leader", "pg2");
        assertThat(group()).isEqualTo(GroupIdentity.ORIGINAL);
    }

    @ParameterizedTest
    @CsvSource({
        "defdaa03, 00000000-6b31-1bcd-8d6f-b9229c22ef4a",
        "602306fa, 00000000-6b34-e49e-9e85-ea22c3cd0a1f",
        "2509132e, 00000000-6b38-7dae-b98a-9e9635879399",
        "41ff4aca, 00000000-6b3b-e78c-a77f-52a9a2f4d76e",
        "b2202e93, 00000000-6b41-d331-a822-4de4a5718a4e"
    })
    void aRecoveredGroupKeepsItsIdentityAndItsKeys(String release, String identity)
            throws IOException {
        Map<String, String> keys = keysIn(release + "/raft-recovered.zip");
        Map<String, String> recorded = recordedKeys(release + "/keys.txt");
        assertThat(keys)
                .containsEntry("config", recorded.get("config"))
                .containsEntry("initialize", recorded.get("initialize"));
        assertThat(group()).hasToString(identity);
        assertThat(group().isNewerThan(GroupIdentity.ORIGINAL)).isTrue();
    }

    private GroupIdentity group() throws IOException {
        return MemberFolder.group(directory.resolve("127.0.0.1_2001"));
    }

    private static Map<String, String> recordedKeys(String file) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        for (String line : Files.readAllLines(SAMPLES.resolve(file))) {
            String[] pair = line.split(" ", 2);
            keys.put(pair[0], pair[1]);
        }
        return keys;
    }

    /** The voter keeps its recorded address as its name, but listens on a free port. */
    private Map<String, String> keysIn(String archive) throws IOException {
        unzip(SAMPLES.resolve(archive));
        String address = "127.0.0.1:" + LoopbackPorts.free(1).get(0);
        Section section =
                new Section(
                        "raft",
                        Map.of(
                                "self_addr",
                                VOTER,
                                "bind_addr",
                                address,
                                "routes",
                                VOTER + "=" + address,
                                "data_dir",
                                directory.toString(),
                                "min_timeout",
                                "0.2"));
        DcsConfig config =
                new DcsConfig(
                        SCOPE, Optional.of("pg1"), section, DcsSettings.defaults(), Opening.TICKER);
        try (Dcs dcs = new RaftProvider().open(config, hint -> {})) {
            Snapshot snapshot = dcs.read(SCOPE, Opening.within(60));
            Map<String, String> keys = new TreeMap<>();
            snapshot.entries().forEach((kind, entry) -> keys.put(kind.key(), entry.text()));
            snapshot.members().forEach((name, entry) -> keys.put("members/" + name, entry.text()));
            return keys;
        }
    }

    private void unzip(Path archive) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
    }
}
