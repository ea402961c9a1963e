package io.matriarch.cli.flow;

import io.matriarch.cli.client.CtlLogging;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.StoreAccess;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Does with a store what a daemon would, below a key of its own: reads the cluster, takes a lease,
 * writes, and removes it all. Knows any store by its plug-in only.
 */
public final class StoreCheck {
    private static final Ticker TICKER = Ticker.system();
    private static final DcsSettings USUAL = DcsSettings.defaults();
    private static final String MEMBER = "matriarchctl";
    private static final int WRITES = 20;

    /** A renewal may take as many, and one that is not back in time is none. */
    private static final int REQUESTS_OF_A_RENEWAL = 3;

    /** Of what comes after the cluster was read; shorter if {@code retry_timeout} is. */
    private static final Duration STEP = Duration.ofSeconds(10);

    /** For all attempts to reach the servers. */
    private static final Duration SERVERS = Duration.ofSeconds(8);

    /** Reading, asking the servers, trying out, removing, and closing twice: each may be late. */
    private static final Duration LONGEST = Duration.ofSeconds(50);

    private final StoreAccess store;
    private final StoreFindings findings = new StoreFindings();

    /** Raised to what the cluster has, once that is known. */
    private volatile DcsSettings timing = USUAL;

    public StoreCheck(StoreAccess store) {
        this.store = store;
    }

    /** Returns in bounded time also if the plug-in does not keep its deadlines. */
    public StoreFindings findings() throws InterruptedException {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                check();
                                ended.complete(null);
                            } catch (RuntimeException | LinkageError e) {
                                ended.completeExceptionally(e);
                            }
                        },
                        "store-check");
        thread.setDaemon(true);
        thread.start();
        try {
            ended.get(LONGEST.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException told
                    ? told
                    : new CtlError(
                            "DCS backend \""
                                    + store.section()
                                    + "\" failed: "
                                    + ErrorText.of(e.getCause()),
                            e.getCause());
        } catch (TimeoutException e) {
            findings.problem(
                    "the check timed out after "
                            + LONGEST.toSeconds()
                            + " s; repeat it if this machine is overloaded; otherwise DCS backend \""
                            + store.section()
                            + "\" ignores its deadlines (rule D1 of the plug-in contract), so"
                            + " report this to its author, and do not run a member with it");
        }
        return findings;
    }

    private void check() {
        findings.line("DCS: " + store.section() + ", keys under " + store.cluster().path());
        boolean answers;
        try (Dcs reader = store.reader(USUAL)) {
            answers = checkReadAndServers(reader);
        }
        if (answers) {
            CtlLogging.warnedOnce();
            // The same for each check by this member, so that a killed one leaves nothing for long.
            Scope own =
                    new Scope(
                            store.cluster().path(),
                            "check-" + Integer.toHexString(store.member().hashCode()));
            try (Dcs member = store.opener().open(own, Optional.of(MEMBER), timing)) {
                tryOut(member, own);
            }
        }
    }

    private static Deadline within(Duration budget) {
        return Deadline.after(TICKER, budget);
    }

    /** Returns whether the cluster's keys could be read. */
    private boolean checkReadAndServers(Dcs reader) {
        Optional<DcsException> failure = readCluster(reader);
        ServerCheck servers;
        try {
            servers = ServerCheck.run(reader, within(SERVERS));
        } catch (DcsException e) {
            servers = new ServerCheck(new StoreReport(List.of(), List.of(CtlError.sentence(e))));
        }
        if (failure.isPresent() && servers.hasHealthyServer()) {
            // On a busy machine, the first request can time out while this process warms up.
            failure = readCluster(reader);
        }
        failure.map(CtlError::sentence).ifPresent(findings::problem);
        servers.addTo(findings, failure.isEmpty());
        return failure.isEmpty();
    }

    private Optional<DcsException> readCluster(Dcs reader) {
        try {
            Map<String, Object> dynamic =
                    ClusterCodec.view(reader.read(store.cluster(), within(CtlSession.PATIENCE)))
                            .config()
                            .orElse(Map.of());
            timing = DynamicConfig.settings(dynamic).settings().dcsTiming();
            return Optional.empty();
        } catch (DcsException e) {
            return Optional.of(e);
        }
    }

    private void tryOut(Dcs member, Scope own) {
        Deadline whole = within(STEP);
        try {
            takeLease(member, own, whole);
            measureWrites(member, whole);
        } catch (DcsException e) {
            findings.problem(CtlError.sentence(e));
        } finally {
            remove(member, own);
        }
    }

    private void takeLease(Dcs member, Scope own, Deadline whole) {
        Outcome<Lease> outcome = member.acquire(member.read(own, next(whole)), next(whole));
        DcsTraits traits = member.traits();
        Duration granted = traits.effectiveTtl();
        findings.line(
                "Lease: "
                        + seconds(granted)
                        + " granted, ttl is "
                        + seconds(timing.ttl())
                        + (traits.note().isEmpty() ? "" : " (" + traits.note() + ")"));
        if (outcome instanceof Outcome.Refused<Lease> refused) {
            findings.problem(
                    "the DCS refused a test lease that no other client holds ("
                            + refused.detail()
                            + "); test the DCS with the conformance suite: matriarch conformance");
        }
        int difference = granted.compareTo(timing.ttl());
        if (difference > 0) {
            findings.problem(
                    "the DCS extends the lease to "
                            + seconds(granted)
                            + " although ttl is "
                            + seconds(timing.ttl())
                            + ", so failover takes longer; raise ttl to match, or lower"
                            + " the minimum in the DCS");
        } else if (difference < 0) {
            findings.problem(
                    "the DCS limits the lease to "
                            + seconds(granted)
                            + " although ttl is "
                            + seconds(timing.ttl())
                            + ", so the primary stops sooner in a DCS outage; lower ttl"
                            + " to match, or raise the maximum in the DCS");
        }
    }

    private Deadline next(Deadline whole) {
        return whole.atMost(timing.retryTimeout());
    }

    /** The first write is not counted: it pays for what the library loads. */
    private void measureWrites(Dcs member, Deadline whole) {
        List<Long> nanos = new ArrayList<>();
        // Once in any case: a store that has used up the time for the lease is told as silent.
        for (int i = 0; i <= WRITES && (i == 0 || !whole.passed()); i++) {
            long before = TICKER.nanos();
            member.write(
                    EntryKind.STATUS,
                    Optional.of(Value.of("{\"check\":" + i + "}")),
                    Guard.any(),
                    next(whole));
            nanos.add(TICKER.nanos() - before);
        }
        List<Long> sorted = nanos.stream().skip(1).sorted().toList();
        if (sorted.isEmpty()) {
            sorted = nanos;
        }
        Duration median = Duration.ofNanos(sorted.get(sorted.size() / 2));
        Duration worst = Duration.ofNanos(sorted.get(sorted.size() - 1));
        findings.line(
                "Writes: median "
                        + millis(median)
                        + ", maximum "
                        + millis(worst)
                        + " of "
                        + sorted.size()
                        + ", retry_timeout is "
                        + seconds(timing.retryTimeout()));
        if (worst.multipliedBy(REQUESTS_OF_A_RENEWAL).compareTo(timing.retryTimeout()) > 0) {
            findings.problem(
                    "a write took "
                            + millis(worst)
                            + ", and a lease renewal can need "
                            + REQUESTS_OF_A_RENEWAL
                            + " requests within the retry_timeout of "
                            + seconds(timing.retryTimeout())
                            + ", so a healthy primary may lose its lease; check the disk"
                            + " and network latency of the DCS, or raise retry_timeout"
                            + " and ttl");
        }
    }

    private void remove(Dcs member, Scope own) {
        try {
            member.purge(within(STEP));
        } catch (DcsException e) {
            findings.problem(
                    "could not remove the temporary keys under "
                            + own.path()
                            + " ("
                            + e.getMessage()
                            + "); they are harmless, and you can delete them manually");
        }
    }

    private static String seconds(Duration time) {
        return time.toMillis() % 1000 == 0
                ? time.toSeconds() + " s"
                : String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }

    private static String millis(Duration time) {
        return String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6);
    }
}
