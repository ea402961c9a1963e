package tools;

import io.matriarch.dcs.raft.RaftProvider;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Prints the keys of the sample cluster, one on each line: the name, a space and the value. */
final class DumpKeys {
    private DumpKeys() {}

    public static void main(String[] arguments) {
        Scope scope = new Scope("/db", "2024");
        Section raft = new Section("raft", Map.of("partner_addrs", "127.0.0.1:2001"));
        DcsConfig config =
                new DcsConfig(
                        scope, Optional.empty(), raft, DcsSettings.defaults(), Ticker.system());
        try (Dcs dcs = new RaftProvider().open(config, hint -> {})) {
            Snapshot keys = dcs.read(scope, Deadline.after(Ticker.system(), Duration.ofMinutes(1)));
            Map<String, String> lines = new TreeMap<>();
            keys.entries().forEach((kind, entry) -> lines.put(kind.key(), entry.text()));
            keys.members().forEach((name, entry) -> lines.put("members/" + name, entry.text()));
            lines.forEach((key, value) -> System.out.println(key + " " + value));
        }
    }
}
