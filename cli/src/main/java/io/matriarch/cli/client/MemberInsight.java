package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.api.JournalDocument;
import io.matriarch.engine.api.ProblemsDocument;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests for explanations and dry runs, which Patroni does not support. */
public record MemberInsight(CtlSession session, Console console) {
    private static final Duration HEAD_START = Duration.ofMillis(500);

    /**
     * The first response that has this document. The members are tried in order.
     *
     * @param body makes the request a POST
     * @throws CtlError if no member sends the document
     */
    public RestResponse first(
            List<Member> members,
            String path,
            Optional<Map<String, Object>> body,
            Class<? extends Record> type) {
        return members.stream()
                .flatMap(member -> request(member, path, body, type).stream())
                .findFirst()
                .orElseThrow(MemberInsight::unanswered);
    }

    /** The response with a {@link JournalDocument}. If there is none, the reason is printed. */
    public Optional<RestResponse> journal(Member member) {
        return request(member, "/explain?history=true", Optional.empty(), JournalDocument.class);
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
            RestResponse response = session.api().get(member, "/problems", MemberApi.SHORT);
            return response.as(ProblemsDocument.class).map(ProblemsDocument::problems);
        } catch (NoResponseException e) {
            // The member that responds reports this one as unreachable.
            return Optional.empty();
        }
    }

    /** The error when no member has sent the document. */
    public static CtlError unanswered() {
        return new CtlError(
                "No member answered the request; it needs a running, reachable Matriarch member");
    }

    private Optional<RestResponse> request(
            Member member,
            String path,
            Optional<Map<String, Object>> body,
            Class<? extends Record> type) {
        try {
            String method = body.isPresent() ? "POST" : "GET";
            RestResponse response = session.api().send(member, method, path, body, MemberApi.SHORT);
            if (response.as(type).isPresent()) {
                return Optional.of(response);
            }
            console.errorLine(member.name() + ": " + refusal(response));
            RefusedLogin.explain(console, response);
        } catch (NoResponseException e) {
            console.errorLine(member.name() + ": no response: " + e.getMessage());
        }
        return Optional.empty();
    }

    /** For an unknown route, a daemon responds to GET with its status, and to POST with 501. */
    private static String refusal(RestResponse response) {
        return response.status() == 501 || response.as(StatusDocument.class).isPresent()
                ? "its daemon does not support this request"
                : response.status() + " " + response.text().lines().findFirst().orElse("");
    }
}
