package io.matriarch.engine.codec;

import io.matriarch.engine.model.ArchiveProgress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The JSON form of {@link ArchiveProgress} in {@code /status}. */
final class ArchiveProgressCodec {
    static final String KEY = "matriarch_archive";

    private ArchiveProgressCodec() {}

    static Map<String, Object> values(ArchiveProgress progress) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("system_id", progress.systemId());
        TermCodec.putWal(values, progress.position());
        progress.gap().ifPresent(gap -> values.put("gap_from", gap.from().bytes()));
        progress.gap().ifPresent(gap -> values.put("gap_to", gap.to().bytes()));
        return values;
    }

    /** Empty if it is malformed. */
    static Optional<ArchiveProgress> read(Fields fields) {
        Optional<ArchiveProgress.Gap> gap =
                fields.position("gap_from")
                        .flatMap(
                                from ->
                                        fields.position("gap_to")
                                                .map(to -> new ArchiveProgress.Gap(from, to)));
        return fields.text("system_id")
                .flatMap(id -> TermCodec.wal(fields).map(wal -> new ArchiveProgress(id, wal, gap)));
    }
}
