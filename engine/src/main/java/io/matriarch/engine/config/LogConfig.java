package io.matriarch.engine.config;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The section {@code log}.
 *
 * @param level root level: DEBUG, INFO, WARNING, ERROR, CRITICAL
 * @param loggers logger name to level
 * @param directory where {@code patroni.log} goes; stderr if absent
 * @param fileSize bytes per file
 * @param fileCount old files kept
 * @param fileMode access rights of the files; absent = as the umask says
 * @param mostWaiting lines that may wait to be written; absent = as many as there is room for
 * @param heartbeats what a member does is written again and again, though nothing has changed
 * @param look of a line
 */
public record LogConfig(
        String level,
        Map<String, String> loggers,
        Optional<String> directory,
        long fileSize,
        int fileCount,
        OptionalInt fileMode,
        OptionalInt mostWaiting,
        boolean heartbeats,
        Look look) {
    /**
     * What a line looks like.
     *
     * @param json one JSON object a line instead of plain text
     * @param dateFormat as {@code strftime} takes it; absent = to the millisecond
     * @param staticFields added to each JSON object
     * @param tracesAtDebugOnly an exception is one line with its reason, but for loggers that are
     *     at level DEBUG
     */
    public record Look(
            boolean json,
            LogFormat format,
            Optional<String> dateFormat,
            Map<String, Object> staticFields,
            boolean tracesAtDebugOnly) {}

    /** Lines as they look without a word about it. */
    public LogConfig(
            String level,
            Map<String, String> loggers,
            Optional<String> directory,
            long fileSize,
            int fileCount,
            boolean json) {
        this(
                level,
                loggers,
                directory,
                fileSize,
                fileCount,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                new Look(json, LogFormat.usual(), Optional.empty(), Map.of(), false));
    }
}
