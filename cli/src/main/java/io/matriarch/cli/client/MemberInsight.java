package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.ProblemCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Questions for the why of things, which only members of this product can answer. */
public final class MemberInsight {
    private static final Duration HEAD_START = Duration.ofMillis(500);

    private final CtlSession session;
    private final Console console;

    public MemberInsight(CtlSession session, Console console) {
        this.session = session;
        this.console = console;
    }

    /**
     * The answer of the first member that has one.
     *
     * @param sign a key that only such an answer has
     * @throws CtlError if nobody has one
     */
    public Map<String, Object> first(
            List<Member> members,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            String sign) {
        for (Member member : members) {
            Optional<Map<String, Object>> answer = ask(member, method, path, body, sign);
            if (answer.isPresent()) {
                return answer.get();
            }
        }
        throw unanswered();
    }

    /**
     * The problems of the cluster. Any member knows all of them, so the first response is used, and
     * the next member is asked while one hangs.
     *
     * @return empty if no member reports them
     */
    public Optional<List<Problem>> problems(ClusterView view) {
        return AtOnce.first(view.leaderFirst(), this::problemsOf, HEAD_START);
    }

    private Optional<List<Problem>> problemsOf(Member member) {
        try {
            RestResponse answer = session.api().get(member, "/problems", MemberApi.SHORT);
            return object(answer.body())
                    .filter(document -> document.containsKey(ProblemCodec.KEY))
                    .map(ProblemCodec::read);
        } catch (NoResponseException e) {
            // The member that responds reports this one as unreachable.
            return Optional.empty();
        }
    }

    /** The error when no member has answered. */
    public static CtlError unanswered() {
        return new CtlError(
                "No member answered the request; it needs a running, reachable Matriarch member");
    }

    /** Empty if that member has no answer; the operator is told why. */
    public Optional<Map<String, Object>> ask(
            Member member,
            String method,
            String path,
            Optional<Map<String, Object>> body,
            String sign) {
        try {
            RestResponse answer = session.api().send(member, method, path, body, MemberApi.SHORT);
            Optional<Map<String, Object>> told =
                    object(answer.body()).filter(document -> document.containsKey(sign));
            if (told.isEmpty()) {
                console.errorLine(member.name() + ": " + refusal(answer));
                RefusedLogin.explain(console, answer);
            }
            return told;
        } catch (NoResponseException e) {
            console.errorLine(member.name() + ": no response: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Every path is a health check to daemons that do not know it, and no change is one. */
    private static String refusal(RestResponse answer) {
        boolean unknown = answer.status() == 501 || object(answer.body()).isPresent();
        return unknown
                ? "its daemon does not support this request"
                : answer.status() + " " + answer.text().lines().findFirst().orElse("");
    }

    private static Optional<Map<String, Object>> object(String text) {
        try {
            return Optional.of(Json.object(text));
        } catch (IllegalArgumentException e) {
            // A page or a sentence: not what was asked for.
            return Optional.empty();
        }
    }
}
