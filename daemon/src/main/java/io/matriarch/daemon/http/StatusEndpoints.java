package io.matriarch.daemon.http;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.port.BackupState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.VirtualIpState;
import io.matriarch.engine.rest.HealthChecks;
import io.matriarch.engine.rest.HealthParameters;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** What this member says about itself. */
final class StatusEndpoints {
    private final MemberControl control;
    private final Freshness freshness;
    private final Ticker ticker;
    private final BooleanSupplier failsafe;
    private final DuplicateStarts duplicates;
    private volatile Optional<Told> told = Optional.empty();

    /** The parts of the status document that change between two reports. */
    private record Extras(
            List<Problem> problems,
            Optional<Long> leaseSeconds,
            Optional<BackupState> backups,
            Optional<VirtualIpState> virtualIp) {}

    /** The status document as text, and all that it tells of. */
    private record Told(MemberReport report, boolean failsafe, Extras extras, String text) {
        /** A report is never changed, and to compare two takes longer than to write one. */
        boolean isOf(MemberReport other, boolean failsafeNow, Extras extrasNow) {
            return report == other && failsafe == failsafeNow && extras.equals(extrasNow);
        }
    }

    /**
     * @param failsafe whether this member has lately let a leader go on without the store
     */
    StatusEndpoints(
            MemberControl control, Freshness freshness, Ticker ticker, BooleanSupplier failsafe) {
        this.control = control;
        this.freshness = freshness;
        this.ticker = ticker;
        this.failsafe = failsafe;
        this.duplicates = new DuplicateStarts(ticker);
    }

    /** A load balancer's question; the body is for people. */
    CompletionStage<Response> health(Request request) {
        Optional<String> error = HealthParameters.error(request.target());
        if (error.isPresent()) {
            return now(invalidCheck(request, error.get()));
        }
        if (!HealthChecks.asksPostgres(request.target())) {
            return now(health(request, control.report()));
        }
        return freshness.report(Freshness.YOUNG).thenApply(report -> health(request, report));
    }

    private Response health(Request request, MemberReport report) {
        int code = HealthChecks.code(request.target(), report);
        return request.method().equals("GET")
                ? Response.written(code, document(report))
                : Response.bare(code);
    }

    private static Response invalidCheck(Request request, String error) {
        return request.method().equals("GET") ? Response.text(400, error) : Response.bare(400);
    }

    /** Peers compare positions in a race: what they get was looked up after they asked. */
    CompletionStage<Response> status(Request request) {
        return freshness
                .report(Duration.ZERO)
                .thenApply(report -> Response.written(200, document(report)));
    }

    CompletionStage<Response> liveness(Request request) {
        MemberReport report = control.report();
        if (ProcessIdentity.isFromDuplicate(request.target(), report.scope(), report.name())) {
            duplicates.record(request.peer());
        }
        int code = HealthChecks.liveness(report, ticker.nanos());
        return now(ProcessIdentity.addIfRequested(request, Response.bare(code)));
    }

    Optional<String> duplicateAddress() {
        return duplicates.address();
    }

    CompletionStage<Response> readiness(Request request) {
        Optional<String> error = HealthParameters.readinessError(request.target());
        if (error.isPresent()) {
            return now(invalidCheck(request, error.get()));
        }
        MemberReport known = control.report();
        return known.holdsLease()
                ? now(Response.bare(HealthChecks.readiness(request.target(), known)))
                : freshness
                        .report(Freshness.YOUNG)
                        .thenApply(
                                report ->
                                        Response.bare(
                                                HealthChecks.readiness(request.target(), report)));
    }

    CompletionStage<Response> history(Request request) {
        return now(
                Response.json(
                        200,
                        control
                                .report()
                                .lastView()
                                .flatMap(ClusterView::history)
                                .orElse(List.of())
                                .stream()
                                .map(StatusEndpoints::line)
                                .toList()));
    }

    /** Load balancers ask far more often than anything changes. */
    private String document(MemberReport report) {
        boolean failsafeNow = failsafe.getAsBoolean();
        Extras extras =
                new Extras(
                        control.problems(),
                        control.leaseLeft().map(Duration::toSeconds),
                        control.backups(),
                        control.virtualIp());
        Optional<Told> last = told.filter(each -> each.isOf(report, failsafeNow, extras));
        if (last.isPresent()) {
            return last.get().text();
        }
        String text =
                DocumentCodec.text(
                        StatusDocument.of(
                                report,
                                failsafeNow,
                                extras.leaseSeconds(),
                                extras.problems(),
                                extras.backups(),
                                extras.virtualIp()));
        told = Optional.of(new Told(report, failsafeNow, extras, text));
        return text;
    }

    private static List<Object> line(HistoryLine line) {
        List<Object> items = new ArrayList<>();
        items.add(line.timeline());
        items.add(line.switchedAt().bytes());
        items.add(line.reason());
        line.time().ifPresent(items::add);
        line.newLeader().ifPresent(items::add);
        return items;
    }

    private static CompletionStage<Response> now(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
