package io.matriarch.daemon.http;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.port.MemberControl;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Checks access to {@code POST /failsafe}. A refusal stops the primary, and the leader's request
 * can come from an address that no member knows, for example through NAT. In an API without
 * credentials, such a request is therefore confirmed at the leader's published address.
 */
record FailsafeAccess(
        Supplier<AccessControl> access,
        MemberControl control,
        PeerQuestion peers,
        Endpoint endpoint)
        implements RequestHandler {
    /** Together less than the two seconds for which the leader waits. */
    private static final Duration LOOKUP = Duration.ofMillis(600);

    private static final Duration CONFIRMATION = Duration.ofMillis(1200);

    @Override
    public CompletionStage<Response> handle(Request head, Body body) {
        AccessControl rules = access.get();
        if (!rules.isLeaderCheckedByMembership()) {
            return rules.refusalOfLeader(head)
                    .<CompletionStage<Response>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> body.readFor(endpoint));
        }
        return rules.isMemberOrThisHost(head.peer(), LOOKUP)
                .thenCompose(known -> body.readFor(known ? endpoint : this::ifConfirmed));
    }

    private CompletionStage<Response> ifConfirmed(Request request) {
        Map<String, Object> body = RequestBody.required(request).object();
        Optional<Member> leader =
                new MemberAddresses(control.report()).named(String.valueOf(body.get("name")));
        CompletionStage<Response> refusal =
                CompletableFuture.completedFuture(AccessControl.notAMember(request.peer()));
        if (leader.isEmpty()) {
            return refusal;
        }
        return peers.ask(leader.get(), CONFIRMATION)
                .thenCompose(
                        status ->
                                status.filter(PeerStatus::runningAsPrimary).isPresent()
                                        ? endpoint.answer(
                                                request.withBody(confirmed(body, leader.get())))
                                        : refusal);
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
