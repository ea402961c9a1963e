package io.matriarch.daemon.http;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.rest.FailsafeTokens;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks access to {@code POST /failsafe}. A refusal stops the primary, and the leader's request
 * can come from an address that no member knows, for example through NAT. In an API without
 * credentials, such a request is therefore confirmed at the leader's published address. So is a
 * request that has one of the {@link FailsafeTokens} in place of the password.
 */
record FailsafeAccess(
        Supplier<AccessControl> access,
        MemberControl control,
        PeerQuestion peers,
        FailsafeTokens tokens,
        Endpoint endpoint)
        implements RequestHandler {
    /** Together less than the two seconds for which the leader waits. */
    private static final Duration LOOKUP = Duration.ofMillis(600);

    private static final Duration CONFIRMATION = Duration.ofMillis(1200);

    /** The password is checked last, so the request has passed the other checks. */
    private static final int NO_PASSWORD = 401;

    @Override
    public CompletionStage<Response> handle(Request head, Body body) {
        AccessControl rules = access.get();
        if (rules.isLeaderCheckedByMembership()) {
            Endpoint ofStranger =
                    ifConfirmed(this::isPrimary, AccessControl.notAMember(head.peer()));
            return rules.isMemberOrThisHost(head.peer(), LOOKUP)
                    .thenCompose(known -> body.readFor(known ? endpoint : ofStranger));
        }
        Optional<Response> refusal = rules.refusalOfLeader(head);
        if (refusal.isEmpty()) {
            return body.readFor(endpoint);
        }
        Optional<String> token = head.target().parameter(FailsafeTokens.PARAMETER);
        if (token.isEmpty() || refusal.get().status() != NO_PASSWORD) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        return body.readFor(
                ifConfirmed(
                        leader ->
                                tokens.isFrom(
                                        leader.apiUrl().orElseThrow(), token.get(), CONFIRMATION),
                        refusal.get()));
    }

    private CompletionStage<Boolean> isPrimary(Member leader) {
        return peers.ask(leader, CONFIRMATION)
                .thenApply(status -> status.filter(PeerStatus::runningAsPrimary).isPresent());
    }

    /**
     * @param confirms asks the member that the request names as the leader
     */
    private Endpoint ifConfirmed(
            Function<Member, CompletionStage<Boolean>> confirms, Response refusal) {
        CompletionStage<Response> refused = CompletableFuture.completedFuture(refusal);
        return request -> {
            Map<String, Object> body = RequestBody.required(request).object();
            Optional<Member> leader =
                    new MemberAddresses(control.report()).named(String.valueOf(body.get("name")));
            if (leader.isEmpty()) {
                return refused;
            }
            Request checked = request.withBody(confirmed(body, leader.get()));
            return confirms.apply(leader.get())
                    .thenCompose(yes -> yes ? endpoint.answer(checked) : refused);
        };
    }

    /** The sender may be another host, so it chooses no address, slot position or duration. */
    private static String confirmed(Map<String, Object> body, Member leader) {
        Map<String, Object> known = new LinkedHashMap<>(body);
        known.remove("slots");
        known.remove("lease_ms");
        known.put("api_url", leader.apiUrl().orElseThrow());
        known.put("conn_url", leader.connUrl().orElse(""));
        return Json.compact(known);
    }
}
