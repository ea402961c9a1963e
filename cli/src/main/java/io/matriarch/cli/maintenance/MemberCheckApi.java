package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.api.ConfigProblem;
import io.matriarch.engine.api.LoginCheckDocument;
import io.matriarch.engine.api.RestartCheckDocument;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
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
    private static final Duration CONFIG_TIMEOUT = Duration.ofSeconds(5);
    private static final int UNUSABLE = 422;
    private static final Set<Integer> UNKNOWN_ROUTE = Set.of(404, 405, 501);

    /** The logins that these members would need after a failover, and that are rejected now. */
    public List<LoginRejection> rejectedLogins(List<Member> members) {
        return AtOnce.ask(members, it -> post(it, "/login-check", LoginCheckDocument.class))
                .stream()
                .flatMap(Optional::stream)
                .flatMap(document -> document.rejections().stream())
                .toList();
    }

    /** Why the member would refuse this dynamic configuration. */
    public List<String> configErrors(Member member, Map<String, Object> config)
            throws NoResponseException {
        RestResponse response =
                api.send(member, "POST", "/config-check", Optional.of(config), CONFIG_TIMEOUT);
        if (response.status() != UNUSABLE) {
            return List.of();
        }
        List<String> errors =
                response.asList(ConfigProblem.class).stream().map(ConfigProblem::problem).toList();
        return errors.isEmpty() ? List.of(response.text()) : errors;
    }

    /** Why the member's PostgreSQL would not start again. */
    public List<String> restartErrors(Member member) {
        return post(member, "/restart-check", RestartCheckDocument.class)
                .map(RestartCheckDocument::errors)
                .orElse(List.of());
    }

    private <T extends Record> Optional<T> post(Member member, String path, Class<T> type) {
        try {
            RestResponse response = api.send(member, "POST", path, Optional.empty(), TIMEOUT);
            if (response.status() != 200 && !UNKNOWN_ROUTE.contains(response.status())) {
                throw new CtlError(
                        "Could not check %s: %s".formatted(member.name(), response.text()));
            }
            return response.status() == 200 ? response.read(type) : Optional.empty();
        } catch (NoResponseException | IllegalArgumentException e) {
            throw new CtlError(
                    "Could not check %s: %s".formatted(member.name(), e.getMessage()), e);
        }
    }
}
