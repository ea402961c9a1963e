package io.matriarch.daemon.http;

import io.matriarch.engine.decide.lease.Acknowledgements;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.FailsafeReport;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.rest.FailsafeTokens;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What a leader asks while the store is silent. It stops its primary unless every member agrees
 * within two seconds, so nothing here waits for the store or for a name service, nor for a thread
 * on which others do.
 */
final class FailsafeEndpoints {
    private static final int ACCEPTED = 200;
    private static final int OFF = 502;
    private static final String WHY = "matriarch-failsafe";

    private final MemberControl control;
    private final FailsafeTokens tokens;
    private final Ticker ticker;
    private volatile Optional<Deadline> active = Optional.empty();

    FailsafeEndpoints(MemberControl control, FailsafeTokens tokens, Ticker ticker) {
        this.control = control;
        this.tokens = tokens;
        this.ticker = ticker;
    }

    /**
     * Whether this member leads without the store, or has lately told a leader to do so: for the
     * time of one lease.
     */
    boolean isActive() {
        return control.report().failsafe().active()
                || active.filter(end -> !end.passed()).isPresent();
    }

    /**
     * Whom a leader would ask: names and addresses, as the last leader wrote them. A header says
     * what would come of it. With a token, the response only says whether this member has sent it.
     */
    CompletionStage<Response> members(Request request) {
        Optional<String> token = request.target().parameter(FailsafeTokens.PARAMETER);
        if (token.isPresent()) {
            return now(
                    Response.bare(tokens.isPending(token.get()) ? FailsafeTokens.CONFIRMED : 404));
        }
        MemberReport report = control.report();
        Map<String, String> members = report.lastView().map(ClusterView::failsafe).orElse(Map.of());
        Response response = members.isEmpty() ? Response.page(OFF) : Response.json(200, members);
        FailsafeReport failsafe = report.failsafe();
        return now(failsafe.isOn() ? response.with(WHY, failsafe.sentence()) : response);
    }

    /** Whether the leader that asks may go on; with this member's position, for its slots. */
    CompletionStage<Response> agree(Request request) {
        if (!control.report().settings().failsafeMode()) {
            return now(Response.page(OFF));
        }
        RequestBody body = RequestBody.required(request);
        if (body.refusal().isPresent()) {
            return now(body.refusal().get());
        }
        if (!(body.object().get("name") instanceof String leader) || leader.isEmpty()) {
            return now(Response.page(400));
        }
        Object stated = body.object().get("lease_ms");
        Optional<Duration> reliance = reliance(stated);
        if (stated != null && reliance.isEmpty()) {
            return now(Response.page(400));
        }
        Object path = body.object().get("path");
        Object member = body.object().get("member");
        if (path != null && !(path instanceof String)
                || member != null && !(member instanceof String)) {
            return now(Response.page(400));
        }
        FailsafeQuestion question =
                new FailsafeQuestion(
                        leader,
                        text(body.object().get("conn_url")),
                        text(body.object().get("api_url")),
                        slots(body.object().get("slots")),
                        reliance,
                        Optional.ofNullable((String) path),
                        Optional.ofNullable((String) member));
        return control.failsafe(question).thenApply(reply -> response(question, reply));
    }

    private static String text(Object value) {
        return value instanceof String text ? text : "";
    }

    private static Optional<Duration> reliance(Object value) {
        return value instanceof Number millis
                        && millis.doubleValue() >= 1
                        && millis.doubleValue() <= Acknowledgements.MAX_RELIANCE.toMillis()
                ? Optional.of(Duration.ofMillis(millis.longValue()))
                : Optional.empty();
    }

    private static Map<String, Lsn> slots(Object value) {
        Map<String, Lsn> slots = new TreeMap<>();
        if (value instanceof Map<?, ?> positions) {
            positions.forEach(
                    (name, position) -> {
                        if (position instanceof Number bytes && bytes.longValue() >= 0) {
                            slots.put(String.valueOf(name), new Lsn(bytes.longValue()));
                        }
                    });
        }
        return slots;
    }

    private Response response(FailsafeQuestion question, MemberControl.Reply reply) {
        if (reply.status() == OFF) {
            return Response.page(OFF);
        }
        if (reply.status() == ACCEPTED) {
            active = Optional.of(Deadline.after(ticker, control.report().settings().ttl()));
        }
        Optional<Lsn> position =
                control.report()
                        .local()
                        .flatMap(LocalState::status)
                        .map(PostgresStatus::lastPosition)
                        .filter(lsn -> reply.status() == ACCEPTED && !lsn.isZero());
        // The HA loop accepts only a request that is meant for this member.
        Response response =
                question.recipient()
                        .filter(any -> reply.status() == ACCEPTED)
                        .map(me -> Response.of(reply).with(FailsafeQuestion.RECIPIENT_HEADER, me))
                        .orElseGet(() -> Response.of(reply));
        return position.map(lsn -> response.with("lsn", Long.toString(lsn.bytes())))
                .orElse(response);
    }

    private static CompletionStage<Response> now(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
