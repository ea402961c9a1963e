package io.matriarch.daemon.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.matriarch.engine.config.LogConfig.Look;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Optional;

/** What is known of a record, by the peer's names for it. Asked on the thread that logs. */
final class Attributes {
    private static final long PROCESS = ProcessHandle.current().pid();
    private static final int CRITICAL_NUMBER = 50;

    /** Enough to get past the frames of a stream pipeline. */
    private static final int CALLER_FRAMES = 32;

    private final LoggerContext context;
    private final DateTimeFormatter time;
    private final boolean tracesAtDebugOnly;

    Attributes(LoggerContext context, Look look) {
        this.context = context;
        context.setMaxCallerDataDepth(CALLER_FRAMES);
        this.time = TimeFormat.of(look.dateFormat());
        this.tracesAtDebugOnly = look.tracesAtDebugOnly();
    }

    /**
     * @param name one of {@link io.matriarch.engine.config.LogFormat#attributes()}
     */
    Object of(String name, ILoggingEvent event) {
        long millis = event.getTimeStamp();
        return switch (name) {
            case "message" -> message(event);
            case "levelname" -> isCritical(event) ? "CRITICAL" : levelName(event.getLevel());
            case "levelno" -> isCritical(event) ? CRITICAL_NUMBER : event.getLevel().toInt() / 1000;
            case "asctime" ->
                    time.format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
            case "created" -> millis / 1000.0;
            case "msecs" -> millis % 1000;
            case "relativeCreated" -> millis - context.getBirthTime();
            case "name" -> event.getLoggerName();
            case "process" -> PROCESS;
            case "processName" -> "MainProcess";
            case "thread" -> Thread.currentThread().threadId();
            case "threadName" -> event.getThreadName();
            default -> ofCaller(name, event);
        };
    }

    /** Costly, so only for who asks. */
    private static Object ofCaller(String name, ILoggingEvent event) {
        // In "warnings.forEach(LOG::warn)", the direct caller of the logger is a class of the JDK.
        StackTraceElement caller =
                Arrays.stream(event.getCallerData())
                        .filter(frame -> !frame.getClassName().startsWith("java."))
                        .findFirst()
                        .orElseGet(() -> new StackTraceElement("?", "?", "?", 0));
        String file = String.valueOf(caller.getFileName());
        return switch (name) {
            case "filename" -> file;
            case "funcName" -> caller.getMethodName();
            case "lineno" -> caller.getLineNumber();
            case "module" -> file.replaceFirst("\\.\\w+$", "");
            case "pathname" ->
                    caller.getClassName().replaceFirst("[^.]*$", "").replace('.', '/') + file;
            default -> throw new IllegalArgumentException("unknown log record attribute: " + name);
        };
    }

    private static boolean isCritical(ILoggingEvent event) {
        return event.getMarkerList() != null && event.getMarkerList().contains(Logs.CRITICAL);
    }

    private static String levelName(Level level) {
        return level.equals(Level.WARN) ? "WARNING" : level.toString();
    }

    private String message(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown == null || hasTrace(event)) {
            return event.getFormattedMessage();
        }
        String reason = thrown.getMessage() == null ? thrown.getClassName() : thrown.getMessage();
        return event.getFormattedMessage() + ", DETAIL: '" + reason + "'";
    }

    /** The stack trace that belongs to the record. */
    Optional<String> trace(ILoggingEvent event) {
        return hasTrace(event)
                ? Optional.of(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                : Optional.empty();
    }

    private boolean hasTrace(ILoggingEvent event) {
        return event.getThrowableProxy() != null
                && (!tracesAtDebugOnly
                        || context.getLogger(event.getLoggerName()).isDebugEnabled());
    }
}
