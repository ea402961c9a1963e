package io.matriarch.engine.rest;

import static io.matriarch.engine.config.dynamic.ConfigMask.HIDDEN;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.config.dynamic.ConfigMask;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.spi.EntryKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The REST documents for a client without credentials. They have no command, and no output of a
 * command or of PostgreSQL, which can hold a secret or the name of a table. The rules go by field
 * name, so they also cover a document that embeds another one. Pure.
 */
public final class PublicView {
    /** The evidence of these problems is only the daemon's own measurement. */
    private static final Set<ProblemCode> MEASURED =
            EnumSet.of(
                    ProblemCode.MULTIPLE_PRIMARIES,
                    ProblemCode.MEMBER_DOWN,
                    ProblemCode.MEMBER_UNREACHABLE,
                    ProblemCode.REPLAY_PAUSED,
                    ProblemCode.REPLICA_LAGGING,
                    ProblemCode.DISK_NEARLY_FULL,
                    ProblemCode.SLOT_RETAINS_WAL,
                    ProblemCode.ARCHIVE_LAGGING,
                    ProblemCode.BACKUP_TOO_OLD,
                    ProblemCode.RESTORE_TEST_OVERDUE,
                    ProblemCode.COMMITS_IN_ONE_SITE,
                    ProblemCode.RAFT_NO_SPARE_VOTER,
                    ProblemCode.RAFT_VOTER_SLOW);

    private PublicView() {}

    /** Of {@code GET /snapshot}, whose keys are JSON documents in strings. */
    public static Map<String, Object> ofSnapshot(Map<String, Object> document) {
        Map<String, Object> shown = Json.keyed(document);
        if (document.get("entries") instanceof Map<?, ?> stored) {
            Map<String, Object> entries = Json.keyed(stored);
            entries.replaceAll((key, text) -> entry(key, String.valueOf(text)));
            shown.put("entries", entries);
        }
        return shown;
    }

    private static String entry(String key, String text) {
        boolean config = key.equals(EntryKind.CONFIG.key());
        Map<String, Object> stored;
        try {
            stored = Json.object(text);
        } catch (IllegalArgumentException e) {
            // The leader key and the history are no objects, and a damaged key need not be one.
            return config || ConfigMask.hasInlineSecret(text) ? HIDDEN : text;
        }
        Map<String, Object> shown = config ? ConfigMask.masked(stored) : of(stored);
        return shown.equals(stored) ? text : Json.compact(shown);
    }

    /** Of any other document, except the dynamic configuration. */
    public static Map<String, Object> of(Map<?, ?> document) {
        Map<String, Object> shown = Json.keyed(document);
        if (isDiscardedCommits(document)) {
            // Only the first line has no table names.
            shown.computeIfPresent("because", (key, lines) -> lines.toString().split("; ")[0]);
            if (document.get("steps") instanceof List<?> steps) {
                shown.put("steps", steps.stream().limit(1).toList());
            }
        }
        shown.replaceAll((key, value) -> field(document, key, value));
        return shown;
    }

    private static boolean isDiscardedCommits(Map<?, ?> entry) {
        return entry.get("from") instanceof String from && from.equals(entry.get("to"));
    }

    private static Object field(Map<?, ?> owner, String key, Object value) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> tags when key.equals("tags") -> tags;
            case Map<?, ?> changes when key.equals("pending_restart_reason") -> changes(changes);
            case Map<?, ?> inner -> of(inner);
            case List<?> items -> items.stream().map(item -> field(owner, key, item)).toList();
            case String text when !text.isEmpty() -> text(owner, key, text);
            default -> value;
        };
    }

    private static String text(Map<?, ?> owner, String key, String text) {
        return switch (key) {
            case "error" -> HIDDEN;
            case "evidence" -> isMeasured(owner, text) ? text : HIDDEN;
            // A message has the form "could not do this: reason".
            case "message", "because", "what", "archive_gap" ->
                    text.replaceFirst("(?s): .*", ": " + HIDDEN);
            case "conn_url" -> text.replaceFirst("://[^/]*@", "://");
            default -> text;
        };
    }

    private static boolean isMeasured(Map<?, ?> problem, String evidence) {
        return evidence.equals(Problem.NO_DATABASE)
                || ProblemCode.parse(String.valueOf(problem.get("code")))
                        .filter(MEASURED::contains)
                        .isPresent();
    }

    private static Map<String, Object> changes(Map<?, ?> byParameter) {
        Map<String, Object> shown = Json.keyed(byParameter);
        shown.replaceAll(
                (name, change) -> {
                    if (!(change instanceof Map<?, ?> stored)) {
                        return change;
                    }
                    Map<String, Object> values = Json.keyed(stored);
                    values.replaceAll(
                            (key, value) ->
                                    ConfigMask.hidesParameter(name, value) ? HIDDEN : value);
                    return values;
                });
        return shown;
    }
}
