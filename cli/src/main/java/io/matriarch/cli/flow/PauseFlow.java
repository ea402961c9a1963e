package io.matriarch.cli.flow;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RefusedLogin;
import io.matriarch.cli.client.RetainedConfig;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.spi.DcsException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns maintenance mode on or off, and waits for the members if asked to. */
public final class PauseFlow {
    /** What {@code apply} writes to {@code pause}. It ends no other pause, such as {@code true}. */
    public static final String BY_APPLY = "on";

    private static final Duration LOOK = Duration.ofSeconds(1);

    /** Matriarch's members follow at once. The wait doubles up to {@link #LOOK}, for Patroni's. */
    private static final Duration FIRST_WAIT = Duration.ofMillis(50);

    private final Console console;
    private final Surroundings.Nap nap;
    private final CtlSession session;
    private final boolean pause;

    public PauseFlow(Surroundings surroundings, CtlSession session, boolean pause) {
        this.console = surroundings.console();
        this.nap = surroundings.nap();
        this.session = session;
        this.pause = pause;
    }

    public static boolean isPausedByApply(ClusterView view) {
        return BY_APPLY.equals(view.config().orElse(Map.of()).get("pause"));
    }

    public Verdict run(boolean wait) throws InterruptedException {
        ClusterPicture picture = session.current();
        // The operator takes over the pause of apply, which would otherwise end it.
        if (isDone(picture) && !isPausedByApply(picture.view())) {
            throw new CtlError(pause ? "Cluster is already paused" : "Cluster is not paused");
        }
        RetainedConfig.of(picture, session.api())
                .ifPresent(retained -> console.errorLine(retained.notice()));
        RestResponse answer = patch(picture);
        if (answer.status() != 200) {
            console.line(
                    "Failed: "
                            + word()
                            + " cluster management status code="
                            + answer.status()
                            + ", ("
                            + answer.text()
                            + ")");
            RefusedLogin.explain(console, answer);
            return Verdict.REFUSED;
        }
        if (wait) {
            List<String> all = List.copyOf(picture.view().members().keySet());
            return await(picture.settings().loopWait().plus(LOOK), all);
        }
        return success();
    }

    /** Without the config key, each member keeps the state that it had, and they can differ. */
    private boolean isDone(ClusterPicture picture) {
        return picture.settings().pause() == pause
                && (picture.view().config().isPresent()
                        || picture.view().members().values().stream()
                                .allMatch(member -> member.pause() == pause));
    }

    /** The leader first; any other member will do. */
    private RestResponse patch(ClusterPicture picture) {
        Optional<Map<String, Object>> body =
                Optional.of(Collections.singletonMap("pause", pause ? true : null));
        // Without the config key, the member writes it again from its own configuration.
        List<Member> members =
                picture.view().config().isPresent()
                        ? picture.view().leaderFirst()
                        : RetainedConfig.sources(picture);
        for (Member member : members) {
            try {
                return session.api().send(member, "PATCH", "/config", body, MemberApi.SHORT);
            } catch (NoResponseException e) {
                // Sending it again to another member is harmless: it asks for the same state.
                console.errorLine(member.name() + ": " + e.getMessage());
                if (!pause && picture.view().isLeader(member.name())) {
                    console.errorLine(
                            "Warning: could not reach the daemon of the leader "
                                    + member.name()
                                    + ". If it is not running, nothing fences its PostgreSQL: start that daemon, or stop its PostgreSQL.");
                }
            }
        }
        throw new CtlError("Can not find accessible cluster member");
    }

    private Verdict await(Duration limit, List<String> all) throws InterruptedException {
        console.line("'" + word() + "' request sent, waiting until it is recognized by all nodes");
        List<String> missing = missing(all);
        Duration waited = Duration.ZERO;
        while (!missing.isEmpty() && waited.compareTo(limit) < 0) {
            Duration wait =
                    Collections.min(List.of(waited.plus(FIRST_WAIT), LOOK, limit.minus(waited)));
            nap.take(wait);
            waited = waited.plus(wait);
            missing = missing(missing);
        }
        if (missing.isEmpty()) {
            return success();
        }
        console.line(
                String.join(", ", missing)
                        + " members didn't recognized "
                        + word()
                        + " state after "
                        + limit.minus(LOOK).toSeconds()
                        + " seconds");
        return Verdict.UNKNOWN;
    }

    /**
     * Who has not seen it yet.
     *
     * @param before what the last look said; it stands if this one gets no answer
     */
    private List<String> missing(List<String> before) {
        try {
            return session.current().view().members().values().stream()
                    .filter(member -> member.apiUrl().isPresent() && member.pause() != pause)
                    .map(Member::name)
                    .toList();
        } catch (DcsException.NotApplied e) {
            return before;
        }
    }

    private Verdict success() {
        console.line("Success: cluster management is " + (pause ? "paused" : "resumed"));
        if (!pause && hasNoLeader()) {
            console.line(
                    "The cluster has no leader. If the former leader is unreachable, it"
                            + " may still be in maintenance mode and accept writes, so there is"
                            + " no automatic failover until it responds. When you are sure that"
                            + " its PostgreSQL is stopped, run:"
                            + " matriarchctl failover --candidate MEMBER");
        }
        return Verdict.DONE;
    }

    /** Only then there is more to say; a store that is silent by now does not undo the success. */
    private boolean hasNoLeader() {
        try {
            return session.current().view().isUnlocked();
        } catch (DcsException.NotApplied e) {
            return false;
        }
    }

    private String word() {
        return pause ? "pause" : "resume";
    }
}
