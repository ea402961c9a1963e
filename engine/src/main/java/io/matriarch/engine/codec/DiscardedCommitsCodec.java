package io.matriarch.engine.codec;

import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.Lsn;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The file {@code record.json}, which describes the WAL that a member has kept. */
public final class DiscardedCommitsCodec {
    private DiscardedCommitsCodec() {}

    public static String text(DiscardedCommits commits) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("at", RoleChangeCodec.time(commits.at()));
        document.put("timeline", commits.timeline());
        document.put("fork", commits.fork().toString());
        document.put("transactions", commits.count());
        commits.first().ifPresent(at -> document.put("first_commit", RoleChangeCodec.time(at)));
        commits.last().ifPresent(at -> document.put("last_commit", RoleChangeCodec.time(at)));
        document.put("tables", commits.tables());
        document.put("tables_named", commits.named());
        commits.incomplete().ifPresent(reason -> document.put("count_incomplete", reason));
        document.put("wal_files", commits.keptFiles());
        commits.notKept().ifPresent(reason -> document.put("wal_incomplete", reason));
        return Json.spaced(document) + "\n";
    }

    /** Empty if the text is not such a record. */
    public static Optional<DiscardedCommits> parse(String json, String directory) {
        Fields fields = Fields.parse(json).orElse(Fields.NONE);
        Optional<Instant> at = RoleChangeCodec.time(fields, "at");
        Optional<Lsn> fork = fields.text("fork").flatMap(RoleChangeCodec::position);
        if (at.isEmpty()
                || fork.isEmpty()
                || !(fields.values().get("tables") instanceof List<?> tables)) {
            return Optional.empty();
        }
        return Optional.of(
                new DiscardedCommits(
                        at.get(),
                        fields.integer("timeline"),
                        fork.get(),
                        fields.number("transactions").orElse(0L),
                        RoleChangeCodec.time(fields, "first_commit"),
                        RoleChangeCodec.time(fields, "last_commit"),
                        tables.stream().map(String::valueOf).toList(),
                        fields.truthy("tables_named"),
                        fields.text("count_incomplete"),
                        directory,
                        fields.integer("wal_files"),
                        fields.text("wal_incomplete")));
    }
}
