package io.matriarch.daemon.overview;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.JournalDocument;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.spi.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the data of the status page from this member's last view of the DCS and from the REST
 * API of the other members. It sends requests only while clients poll. Safe for use by any thread.
 */
public final class Overview {
    private static final Logger LOG = LoggerFactory.getLogger(Overview.class);

    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    /** A member whose PostgreSQL hangs responds after 1.5 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final MemberControl control;
    private final Supplier<RestClient> client;
    private final Ticker ticker;
    private final Clock clock;
    private final Executor executor = executor();
    private final LostMembers lost = new LostMembers();
    private final RoleChanges changes = new RoleChanges();
    private Optional<CompletableFuture<String>> latest = Optional.empty();
    private long startedAt;

    /**
     * @param client called for each request, because a reload replaces the client
     */
    public Overview(
            MemberControl control, Supplier<RestClient> client, Ticker ticker, Clock clock) {
        this.control = control;
        this.client = client;
        this.ticker = ticker;
        this.clock = clock;
    }

    /** Notes the current members, so that a page that is opened later shows the lost ones. */
    public void observe(MemberReport report) {
        report.lastView().ifPresent(view -> lost.update(view.members(), clock.instant()));
    }

    /**
     * The overview as JSON. Callers share a result that is being collected or is less than a second
     * old.
     *
     * @param ownStatus this member's response to {@code GET /patroni}
     */
    public synchronized CompletionStage<String> json(Supplier<CompletionStage<String>> ownStatus) {
        long now = ticker.nanos();
        if (latest.isEmpty() || latest.get().isDone() && now - startedAt >= MAX_AGE.toNanos()) {
            startedAt = now;
            // The caller is an I/O thread of the REST server, which also serves health checks.
            latest =
                    Optional.of(
                            CompletableFuture.completedFuture(ownStatus)
                                    .thenComposeAsync(this::collect, executor));
        }
        return latest.get();
    }

    private CompletableFuture<String> collect(Supplier<CompletionStage<String>> ownStatus) {
        MemberReport report = control.report();
        Map<String, Member> members =
                new TreeMap<>(
                        report.lastView()
                                .map(ClusterView::members)
                                .or(
                                        () ->
                                                report.election()
                                                        .flatMap(ElectionReport::term)
                                                        .map(Term::addresses))
                                .orElseGet(TreeMap::new));
        members.putIfAbsent(report.name(), Member.named(report.name()));
        changes.scheduleOnly(members.keySet());
        Map<String, MemberStatus> statuses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] requests =
                members.values().stream()
                        .map(
                                member ->
                                        member.name().equals(report.name())
                                                ? queryOwn(member, ownStatus, statuses)
                                                : query(report.scope(), member, statuses))
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(requests)
                .thenApplyAsync(done -> document(report, members, statuses), executor);
    }

    private CompletableFuture<Void> queryOwn(
            Member member,
            Supplier<CompletionStage<String>> ownStatus,
            Map<String, MemberStatus> statuses) {
        return ownStatus
                .get()
                .thenAcceptAsync(body -> statuses.put(member.name(), status(body)), executor)
                .toCompletableFuture();
    }

    /** Fetches a member's status, and its journal if that is due. Never fails. */
    private CompletableFuture<Void> query(
            String scope, Member member, Map<String, MemberStatus> statuses) {
        return get(member, "/patroni")
                .thenApplyAsync(this::status, executor)
                .thenCompose(
                        status -> {
                            if (!status.isFrom(scope, member.name())) {
                                throw new IllegalStateException("another server has its address");
                            }
                            statuses.put(member.name(), status);
                            return fetchJournal(member, status);
                        })
                .exceptionally(
                        failure -> {
                            LOG.debug(
                                    "could not query member {} for the status page",
                                    member.name(),
                                    failure);
                            return null;
                        });
    }

    private CompletableFuture<Void> fetchJournal(Member member, MemberStatus status) {
        if (status.document().isPatroni()
                || !changes.startFetch(member.name(), status.roleFingerprint(), ticker.nanos())) {
            return CompletableFuture.completedFuture(null);
        }
        return get(member, "/explain?history=true")
                .thenApplyAsync(body -> DocumentCodec.parse(JournalDocument.class, body), executor)
                .thenAccept(journal -> journal.ifPresent(it -> changes.add(it.changes())));
    }

    private CompletableFuture<String> get(Member member, String path) {
        return client.get()
                .sendAsync("GET", member.apiUrl().orElse(""), path, Optional.empty(), TIMEOUT)
                .thenApply(
                        response -> {
                            if (response.status() != 200) {
                                throw new IllegalStateException(
                                        "GET " + path + " returned " + response.status());
                            }
                            return response.body();
                        });
    }

    private MemberStatus status(String body) {
        return new MemberStatus(
                DocumentCodec.parse(StatusDocument.class, body).orElseThrow(), ticker.nanos());
    }

    private String document(
            MemberReport report, Map<String, Member> members, Map<String, MemberStatus> statuses) {
        changes.add(control.insight().changes());
        Instant time = clock.instant();
        List<Map<String, Object>> history =
                changes.documents(
                        report.lastView().flatMap(ClusterView::history).orElse(List.of()));
        return Json.spaced(
                new OverviewDocument(report, members, statuses, ticker.nanos())
                        .values(time, lost.list(time), history));
    }

    /** One thread that ends when no page is open. */
    private static Executor executor() {
        return new ThreadPoolExecutor(
                0,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, "status-page");
                    thread.setDaemon(true);
                    return thread;
                });
    }
}
