package io.matriarch.conformance;

import io.matriarch.conformance.KeyLifetimes.Key;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The last calls of a test, so that a failure shows what was done and seen. Thread-safe. */
final class CallLog {
    static final String HEADING = "The last calls, in ms since the start of the test:";

    private static final int KEPT = 12;
    private static final int LONGEST_TEXT = 60;

    private record Line(
            String client,
            String method,
            List<Object> arguments,
            long start,
            long end,
            Object result) {}

    private final Evidence evidence;
    private final KeyLifetimes lifetimes;
    private final Deque<Line> lines = new ArrayDeque<>();
    private final long origin = System.nanoTime();

    /** The evidence and the lifetimes get the outcome of each call. */
    CallLog(Evidence evidence, KeyLifetimes lifetimes) {
        this.evidence = evidence;
        this.lifetimes = lifetimes;
    }

    /** The same instance, with each call recorded. */
    Dcs recording(DcsConfig config, Dcs dcs) {
        String client = config.member().orElse("reader");
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    long start = System.nanoTime();
                    Object result = null;
                    try {
                        result = method.invoke(dcs, arguments);
                        return result;
                    } catch (InvocationTargetException e) {
                        result = e.getCause();
                        throw e.getCause();
                    } finally {
                        List<Object> given = arguments == null ? List.of() : List.of(arguments);
                        Line line =
                                new Line(
                                        client,
                                        method.getName(),
                                        given,
                                        start,
                                        System.nanoTime(),
                                        result);
                        add(line);
                        trackKeys(line, config.scope(), dcs);
                    }
                };
        return (Dcs)
                Proxy.newProxyInstance(
                        Dcs.class.getClassLoader(), new Class<?>[] {Dcs.class}, handler);
    }

    private void trackKeys(Line call, Scope scope, Dcs dcs) {
        if (!(call.result instanceof Throwable)) {
            lifetimes.answered(call.start, call.end);
        }
        if (!(call.result instanceof Outcome.Applied<?> applied)) {
            return;
        }
        Key leaderKey = new Key(scope, "the lease of " + call.client);
        if (applied.value() instanceof Lease lease) {
            lifetimes.renewed(leaderKey, call.start, lease.validUntil());
        } else if (call.method.equals("release")) {
            lifetimes.ended(leaderKey);
        } else if (call.method.equals("touch")) {
            lifetimes.renewed(
                    new Key(scope, "the member key of " + call.client),
                    call.start,
                    call.start + dcs.traits().effectiveTtl().toNanos());
        }
    }

    private synchronized void add(Line line) {
        evidence.count(line.result);
        if (!line.method.equals("traits")) {
            lines.addLast(line);
        }
        if (lines.size() > KEPT) {
            lines.removeFirst();
        }
    }

    /** Lines to append to a failure message. */
    synchronized String describe() {
        return lines.isEmpty()
                ? ""
                : lines.stream()
                        .map(this::describe)
                        .collect(Collectors.joining("\n", "\n" + HEADING + "\n", ""));
    }

    private String describe(Line line) {
        String arguments =
                line.arguments.stream()
                        .filter(
                                it ->
                                        !(it instanceof Deadline
                                                || it instanceof Snapshot
                                                || it instanceof Scope))
                        .map(this::text)
                        .collect(Collectors.joining(", "));
        return "%7d to %5d  %s: %s(%s)%s"
                .formatted(
                        millis(line.start),
                        millis(line.end),
                        line.client,
                        line.method,
                        arguments,
                        line.result == null ? "" : " -> " + text(line.result));
    }

    private String text(Object value) {
        if (value instanceof Snapshot snapshot) {
            Map<String, String> entries = new TreeMap<>();
            snapshot.entries().forEach((kind, entry) -> entries.put(kind.key(), text(entry)));
            snapshot.members()
                    .forEach(
                            (name, entry) ->
                                    entries.put(EntryKind.MEMBER.key() + name, text(entry)));
            return entries.toString();
        } else if (value instanceof Entry entry) {
            return quote(entry.text()) + " version " + entry.version();
        } else if (value instanceof Outcome.Applied<?> applied) {
            return applied.value() instanceof Outcome.Done
                    ? "applied"
                    : "applied, " + text(applied.value());
        } else if (value instanceof Outcome.Refused<?> refused) {
            return "refused, " + refused.reason() + ": " + refused.detail();
        } else if (value instanceof Lease lease) {
            return "lease of %s, epoch %d, valid until %d"
                    .formatted(lease.member(), lease.epoch(), millis(lease.validUntil()));
        } else if (value instanceof LeaderUpdate update) {
            return "status " + text(update.status()) + ", failsafe " + text(update.failsafe());
        } else if (value instanceof Optional<?> optional) {
            return optional.map(this::text).orElse("none");
        } else if (value instanceof MemberEntry member) {
            return text(member.value());
        } else if (value instanceof Guard.Unchanged guard) {
            return "if " + text(guard.version());
        } else if (value instanceof Version version) {
            return "version " + version;
        }
        return value instanceof Value written ? quote(written.text()) : value.toString();
    }

    private static String quote(String text) {
        return "'"
                + (text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "..." : text)
                + "'";
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - origin);
    }
}
