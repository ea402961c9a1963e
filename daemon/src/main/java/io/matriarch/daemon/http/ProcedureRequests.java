package io.matriarch.daemon.http;

import io.matriarch.engine.port.MemberControl.Reply;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * This member's part in a major upgrade or a restore. Safe for use by any thread; no call blocks.
 */
public interface ProcedureRequests {
    /** Why a procedure keeps the HA loop and the operator from acting on PostgreSQL. */
    Optional<String> hold();

    /**
     * Runs the step that the request names. The reply has JSON with 200, and a reason otherwise.
     */
    CompletionStage<Reply> run(Map<String, Object> request);
}
