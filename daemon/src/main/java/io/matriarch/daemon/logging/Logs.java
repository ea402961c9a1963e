package io.matriarch.daemon.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import io.matriarch.engine.config.LogConfig;
import io.matriarch.engine.shell.HaMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Where log lines go and what they look like. May be applied again at any time; lines are never
 * lost in between.
 *
 * <p>No thread that logs ever waits for the log: see {@link Outlet}.
 */
public final class Logs {
    /** Marks an error that ends the process. It is shown with Patroni's level of that name. */
    public static final Marker CRITICAL = MarkerFactory.getMarker("CRITICAL");

    /** Chatty libraries, which only an operator who names them wants to hear. */
    private static final List<String> LIBRARIES =
            List.of(
                    "io.undertow",
                    "org.xnio",
                    "org.jboss",
                    "io.grpc",
                    "io.netty",
                    "org.postgresql");

    /** They warn of each attempt that a backend makes again and reports by itself. */
    private static final List<String> CLIENTS =
            List.of(
                    "io.etcd",
                    "io.grpc.internal.ClientCallImpl",
                    "io.netty.channel.DefaultChannelPipeline",
                    "org.apache.ratis",
                    "org.apache.zookeeper",
                    "org.apache.curator");

    /**
     * What is no error: a member of the embedded store that starts or ends cannot take an entry,
     * and is sent it again.
     */
    private static final Unheard NOT_READY =
            new Unheard(
                    "org.apache.ratis",
                    "org.apache.ratis.protocol.exceptions.ServerNotReadyException");

    /** The peer's logger names that operators' files carry; the longest match counts. */
    private static final Map<String, String> PEER_NAMES =
            Map.of(
                    "patroni", "io.matriarch",
                    "patroni.ha", "io.matriarch.engine",
                    "patroni.api", "io.matriarch.daemon.http",
                    "patroni.postgresql", "io.matriarch.postgres",
                    "patroni.postmaster", "io.matriarch.postgres",
                    "patroni.dcs", "io.matriarch.dcs");

    /** At the end of the process, each: whoever reads the log may be gone. */
    private static final Duration LAST_LINES = Duration.ofSeconds(1);

    /** The former log has this long until the next one takes its place; it writes on by itself. */
    private static final Duration SWITCH = Duration.ofSeconds(1);

    /** A log that has blocked for this long is reported as a problem. */
    private static final Duration STALL = Duration.ofSeconds(10);

    /** The settings in effect; empty until they have been read from the configuration. */
    private static volatile Optional<LogConfig> configured = Optional.empty();

    private Logs() {}

    /** Before the configuration is known: warnings and worse to standard error. */
    public static void early() {
        RuntimeLog.passOn();
        apply(new LogConfig("WARNING", Map.of(), Optional.empty(), 0, 0, false));
        configured = Optional.empty();
    }

    /** Whether the configured log settings have replaced those of {@link #early}. */
    public static boolean isConfigured() {
        return configured.isPresent();
    }

    /** Whether the log goes to a file, and not to standard error. */
    public static boolean writesToFile() {
        return configured.flatMap(LogConfig::directory).isPresent();
    }

    /**
     * From now on also those do not wait who print to the standard streams: libraries, and threads
     * that end by an error. For a process that has a server to stop in time; one that prints a lot
     * and has time should not.
     */
    public static void neverWait() {
        StandardStreams.neverWait();
    }

    /** Brings out what was said until now, if that takes no longer than {@link #LAST_LINES}. */
    public static void drain() {
        appenders().forEach(appender -> appender.drain(LAST_LINES));
        StandardStreams.drain(LAST_LINES);
    }

    /** Names the destination of the log, if it has not accepted a line for {@link #STALL}. */
    public static Optional<String> stall() {
        if (appenders().stream().allMatch(it -> it.blockedFor().compareTo(STALL) < 0)) {
            return Optional.empty();
        }
        String destination =
                configured
                        .flatMap(LogConfig::directory)
                        .map(directory -> "the log directory \"" + directory + "\"")
                        .orElseGet(() -> isJournal() ? "journald" : "the reader of standard error");
        return Optional.of(
                "%s has accepted no line of the daemon for more than %d s"
                        .formatted(destination, STALL.toSeconds()));
    }

    private static List<LineAppender> appenders() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        List<LineAppender> all = new java.util.ArrayList<>();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                .iteratorForAppenders()
                .forEachRemaining(
                        appender -> {
                            if (appender instanceof LineAppender lines) {
                                all.add(lines);
                            }
                        });
        return all;
    }

    private static boolean isJournal() {
        return JournalLayout.isJournal(Path.of("/proc/self/fd/2"), System.getenv("JOURNAL_STREAM"));
    }

    /** Takes the place of whatever was set up before. */
    public static void apply(LogConfig config) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Appender<ILoggingEvent> appender = appender(context, config);
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        List<Appender<ILoggingEvent>> former = new java.util.ArrayList<>();
        root.iteratorForAppenders().forEachRemaining(former::add);
        root.addAppender(appender);
        configured = Optional.of(config);
        former.forEach(
                old -> {
                    root.detachAppender(old);
                    old.stop();
                });
        for (Logger logger : context.getLoggerList()) {
            if (logger != root) {
                logger.setLevel(null);
            }
        }
        root.setLevel(level(config.level()));
        CLIENTS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        LIBRARIES.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
        if (!config.heartbeats()) {
            context.getLogger(HaMember.HEARTBEAT).setLevel(Level.OFF);
        }
        config.loggers()
                .forEach((name, level) -> context.getLogger(ours(name)).setLevel(level(level)));
    }

    private static String ours(String name) {
        String prefix = name;
        while (!prefix.isEmpty()) {
            if (PEER_NAMES.containsKey(prefix)) {
                return PEER_NAMES.get(prefix);
            }
            prefix = prefix.substring(0, Math.max(0, prefix.lastIndexOf('.')));
        }
        return name;
    }

    private static Level level(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "DEBUG" -> Level.DEBUG;
            case "WARN", "WARNING" -> Level.WARN;
            case "ERROR", "FATAL", "CRITICAL" -> Level.ERROR;
            default -> Level.INFO;
        };
    }

    private static Appender<ILoggingEvent> appender(LoggerContext context, LogConfig config) {
        Layout<ILoggingEvent> layout = layout(context, config.look());
        Logger own = context.getLogger(Logs.class.getName());
        Function<String, byte[]> voice = text -> LineAppender.warning(layout, own, text);
        LineAppender appender =
                config.directory()
                        .map(directory -> toFile(config, directory, layout, voice))
                        .orElseGet(() -> toStandardError(config, layout, voice));
        appender.setContext(context);
        appender.addFilter(NOT_READY);
        appender.start();
        return appender;
    }

    private static LineAppender toStandardError(
            LogConfig config, Layout<ILoggingEvent> layout, Function<String, byte[]> voice) {
        StandardStreams.ERROR.speakBy(voice);
        StandardStreams.ERROR.holdAtMost(config.mostWaiting());
        return new LineAppender(
                isJournal() ? new JournalLayout(layout) : layout,
                StandardStreams.ERROR,
                () -> StandardStreams.ERROR.drain(SWITCH));
    }

    private static LineAppender toFile(
            LogConfig config,
            String directory,
            Layout<ILoggingEvent> layout,
            Function<String, byte[]> voice) {
        // Tools that ship logs know the file by this name.
        Path file = Path.of(directory, "patroni.log");
        Outlet outlet =
                new Outlet(
                        "log-file",
                        new RolledFile(
                                file, config.fileSize(), config.fileCount(), config.fileMode()),
                        voice,
                        why ->
                                StandardStreams.ERROR.put(
                                        voice.apply(
                                                "could not write to log file \""
                                                        + file
                                                        + "\": "
                                                        + why
                                                        + "; lines are lost until it is writable"
                                                        + " again")));
        outlet.holdAtMost(config.mostWaiting());
        return new LineAppender(layout, outlet, () -> outlet.close(SWITCH));
    }

    private static Layout<ILoggingEvent> layout(LoggerContext context, LogConfig.Look look) {
        Attributes attributes = new Attributes(context, look);
        LayoutBase<ILoggingEvent> layout =
                look.json()
                        ? new JsonLayout(look, attributes)
                        : new TextLayout(look.format(), attributes);
        layout.setContext(context);
        layout.start();
        return layout;
    }
}
