package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.procedure.MemberProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Requests to the members' route for a procedure. A request that fails throws {@link StepFailure}.
 *
 * @param route such as {@code /upgrade}
 */
public record ProcedureApi(MemberApi api, ClusterView view, String route) {
    /** One member's document, or why there is none. */
    public record Response<T>(String member, Optional<T> document, Optional<String> failure) {}

    /** Runs the request for all these members at once. */
    public static <T extends Record> List<Response<T>> ask(
            List<String> members, Class<T> type, Function<String, RestResponse> request) {
        return AtOnce.ask(
                members,
                name -> {
                    try {
                        return new Response<>(
                                name,
                                Optional.of(request.apply(name).require(type)),
                                Optional.empty());
                    } catch (StepFailure e) {
                        return new Response<>(name, Optional.empty(), Optional.of(e.getMessage()));
                    }
                });
    }

    public List<Response<MemberProgress>> progress(List<String> members) {
        return ask(
                members,
                MemberProgress.class,
                name -> post(name, "progress", Map.of(), MemberApi.SHORT));
    }

    /** The progress of the registered members that respond, by name. */
    public Map<String, MemberProgress> progressOfAll(Consumer<String> failures) {
        Map<String, MemberProgress> responses = new TreeMap<>();
        for (Response<MemberProgress> response : progress(List.copyOf(view.members().keySet()))) {
            response.failure().ifPresent(failures);
            response.document().ifPresent(it -> responses.put(response.member(), it));
        }
        return responses;
    }

    public RestResponse post(
            String member, String step, Map<String, Object> arguments, Duration limit) {
        Map<String, Object> body = new HashMap<>(arguments);
        body.put("step", step);
        RestResponse answer = send(member, "POST", route, body, limit);
        if (answer.status() == 501 || answer.body().startsWith("unknown step")) {
            throw new StepFailure(
                    member + ": it runs Patroni or an older Matriarch; update it first");
        }
        if (answer.status() != 200) {
            throw new StepFailure(member + ": " + answer.text());
        }
        return answer;
    }

    public RestResponse send(
            String member, String method, String path, Map<String, Object> body, Duration limit) {
        try {
            return api.send(
                    view.members().getOrDefault(member, Member.named(member)),
                    method,
                    path,
                    Optional.of(body),
                    limit);
        } catch (NoResponseException e) {
            throw new StepFailure(member + ": " + e.getMessage(), e);
        }
    }
}
