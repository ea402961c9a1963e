package io.matriarch.engine.codec;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Lsn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON form of {@link ArchiveProgress} in {@code /status}. On Kubernetes, a leader that does
 * not know the field leaves it in place. So it repeats the {@code optime} of its write, and is void
 * beside another.
 */
final class ArchiveProgressCodec {
    static final String KEY = "matriarch_archive";

    private ArchiveProgressCodec() {}

    static Map<String, Object> values(ArchiveProgress progress, Lsn optime) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("optime", optime.bytes());
        values.put("system_id", progress.systemId());
        TermCodec.putWal(values, progress.position());
        progress.gap().ifPresent(gap -> values.put("gap_from", gap.from().bytes()));
        progress.gap().ifPresent(gap -> values.put("gap_to", gap.to().bytes()));
        return values;
    }

    /** Empty if it is malformed or outdated. */
    static Optional<ArchiveProgress> read(Fields fields, Fields status) {
        Optional<ArchiveProgress.Gap> gap =
                fields.position("gap_from")
                        .flatMap(
                                from ->
                                        fields.position("gap_to")
                                                .map(to -> new ArchiveProgress.Gap(from, to)));
        return fields.text("system_id")
                .filter(any -> fields.position("optime").equals(status.position("optime")))
                .flatMap(id -> TermCodec.wal(fields).map(wal -> new ArchiveProgress(id, wal, gap)));
    }
}
