package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Has members check themselves. Patroni and earlier releases lack these routes, and so pass. */
public record MemberCheckApi(MemberApi api) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Set<Integer> UNKNOWN_ROUTE = Set.of(404, 405, 501);

    /** The logins that these members would need after a failover, and that are rejected now. */
    public List<LoginRejection> rejectedLogins(List<Member> members) {
        return AtOnce.ask(members, member -> post(member, "/login-check")).stream()
                .flatMap(response -> LoginRejection.read(response).stream())
                .toList();
    }

    /** Why the member's PostgreSQL would not start again. */
    List<?> restartErrors(Member member) {
        return post(member, "/restart-check").get("errors") instanceof List<?> errors
                ? errors
                : List.of();
    }

    private Map<String, Object> post(Member member, String path) {
        try {
            RestResponse response = api.send(member, "POST", path, Optional.empty(), TIMEOUT);
            if (response.status() != 200 && !UNKNOWN_ROUTE.contains(response.status())) {
                throw new CtlError(
                        "Could not check %s: %s".formatted(member.name(), response.text()));
            }
            return response.status() == 200 ? Json.object(response.body()) : Map.of();
        } catch (NoResponseException | IllegalArgumentException e) {
            throw new CtlError(
                    "Could not check %s: %s".formatted(member.name(), e.getMessage()), e);
        }
    }
}
