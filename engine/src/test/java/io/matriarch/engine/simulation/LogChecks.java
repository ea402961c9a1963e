package io.matriarch.engine.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.matriarch.engine.decide.rules.MessagePatterns;
import io.matriarch.engine.simulation.StoreCall.Verb;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Captures what the members of one cluster log at INFO and above, and compares each reported result
 * with what happened. The logger is global, so only one cluster can be checked at a time.
 */
final class LogChecks extends AppenderBase<ILoggingEvent> implements Observer, AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.matriarch.engine");
    private final Level previousLevel = logger.getLevel();
    private final Cluster cluster;
    private final List<Line> lines = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> untrue = new ArrayList<>();

    /** Members that were granted the lease and have not lost an election since. */
    private final Set<String> holders = new HashSet<>();

    // Members to which this has happened, and which have not logged it yet.
    private final Set<String> acquired = new HashSet<>();
    private final Set<String> released = new HashSet<>();
    private final Set<String> promoted = new HashSet<>();

    private record Line(String member, String text) {}

    LogChecks(Cluster cluster) {
        this.cluster = cluster;
        cluster.observe(this);
        start();
        logger.addAppender(this);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
    }

    @Override
    public void close() {
        logger.setLevel(previousLevel);
        logger.setAdditive(true);
        logger.detachAppender(this);
    }

    /** Lines that contain the text of a Java object. */
    List<String> unreadable() {
        return unreadable;
    }

    /** Lines that report something that did not happen, or report it a second time. */
    List<String> untrue() {
        return untrue;
    }

    /** The member that logged it, for each line that contains the text. */
    List<String> membersThatLogged(String text) {
        return lines.stream().filter(line -> line.text().contains(text)).map(Line::member).toList();
    }

    @Override
    public void answered(Node node, StoreCall.Operation operation) {
        Verb verb = operation.verb();
        if (operation.applied() && (verb == Verb.ACQUIRE || verb == Verb.RENEW)) {
            holders.add(node.name());
        }
        if (verb == Verb.ACQUIRE && operation.applied()) {
            acquired.add(node.name());
        } else if (verb == Verb.ACQUIRE && operation.refused()) {
            holders.remove(node.name());
        } else if (verb == Verb.RELEASE && operation.applied()) {
            released.add(node.name());
        }
    }

    @Override
    public void promotes(Node node) {
        promoted.add(node.name());
    }

    @Override
    protected void append(ILoggingEvent event) {
        String member = cluster.world().runningDaemon();
        String text = event.getFormattedMessage();
        lines.add(new Line(member, text));
        String entry = Trace.time(cluster.world().nanos()) + " " + member + ": " + text;
        if (MessagePatterns.JAVA_TO_STRING.matcher(text).find()) {
            unreadable.add(entry);
        }
        if (!isTrue(member, text.replaceFirst("^PAUSE: ", ""))) {
            untrue.add(entry);
        }
    }

    private boolean isTrue(String member, String text) {
        if (text.startsWith("promoted self to leader")) {
            // In failsafe mode the acknowledgements of all members replace the lease.
            boolean entitled = holders.contains(member) || text.contains("all members");
            return promoted.remove(member) && entitled;
        }
        if (text.startsWith("promoted self to a standby leader")) {
            return holders.contains(member);
        }
        if (text.startsWith("acquired session lock") || text.startsWith("initialized a new")) {
            return acquired.remove(member);
        }
        if (text.startsWith("released leader key") || text.startsWith("removed leader")) {
            return released.remove(member);
        }
        return !text.startsWith("demoted self")
                || !cluster.find(member).orElseThrow().server().takesWrites();
    }
}
