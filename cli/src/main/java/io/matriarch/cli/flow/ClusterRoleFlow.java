package io.matriarch.cli.flow;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RefusedLogin;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.OperatorTime;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.view.MemberListing;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a cluster follow another one, or end that, and waits until its leader is what it should be.
 * What is printed meanwhile is an interface: programs read it.
 */
public final class ClusterRoleFlow {
    /** Nobody takes writes between two of these commands: the end is not to be seen late. */
    private static final Duration LOOK = Duration.ofMillis(200);

    /** What has not changed is said once a second. */
    private static final int LOOKS_A_LINE = 5;

    /** After 10 s, a demotion through a WAL archive says what it waits for. */
    private static final int LOOKS_BEFORE_HINT = 50;

    private final Surroundings surroundings;
    private final Console console;
    private final CtlSession session;
    private final Turn turn;

    /** What becomes of the cluster. */
    public enum Turn {
        DEMOTE("demote", "demotion", Role.STANDBY_LEADER),
        PROMOTE("promote", "promotion", Role.PRIMARY);

        private final String verb;
        private final String noun;
        private final Role leader;

        Turn(String verb, String noun, Role leader) {
            this.verb = verb;
            this.noun = noun;
            this.leader = leader;
        }
    }

    public ClusterRoleFlow(Surroundings surroundings, CtlSession session, Turn turn) {
        this.surroundings = surroundings;
        this.console = surroundings.console();
        this.session = session;
        this.turn = turn;
    }

    /**
     * @param section the cluster to follow, if there is to be one
     * @param force without a question
     * @param acceptDataLoss demote although the cluster has logical slots
     */
    public Verdict run(Optional<Map<String, Object>> section, boolean force, boolean acceptDataLoss)
            throws InterruptedException {
        ClusterPicture picture = session.current();
        Member leader =
                picture.view()
                        .leaderMember()
                        .orElseThrow(
                                () ->
                                        new CtlError(
                                                "Cluster has no leader, "
                                                        + turn.noun
                                                        + " is not possible"));
        if (leads(leader)) {
            throw new CtlError(refusal(picture));
        }
        if (picture.settings().pause()) {
            throw new CtlError(
                    "Cluster is paused, "
                            + turn.noun
                            + " is not possible; first run: matriarchctl resume "
                            + session.cluster());
        }
        console.line("Current cluster topology");
        printTable(picture);
        if (!force && turn == Turn.PROMOTE) {
            checkPromotion(picture, console);
        }
        if (turn == Turn.DEMOTE && acceptDataLoss) {
            warnOfLogicalSlots(picture.view().status().logicalSlots());
        } else if (turn == Turn.DEMOTE) {
            checkDemotion(picture);
        }
        boolean mayLoseCommits = turn == Turn.PROMOTE && warnIfPrimaryUnreachable(picture);
        if (!force) {
            confirm();
        }
        Optional<Verdict> refused = patch(leader, section, acceptDataLoss);
        if (refused.isPresent()) {
            return refused.get();
        }
        Verdict verdict = await(leader.name());
        if (mayLoseCommits) {
            console.warn(
                    surroundings.clock(),
                    "Cluster "
                            + session.cluster()
                            + " was promoted while the primary cluster was unreachable, and may lack"
                            + " its last commits. If the primary cluster comes back and accepts writes, demote it immediately.");
        }
        return verdict;
    }

    /** The leader has the requested role, but the configuration may be about to change it. */
    private String refusal(ClusterPicture picture) {
        if (!hasOppositeConfiguration(picture)) {
            return "Cluster is already in the required state";
        }
        return turn == Turn.PROMOTE
                ? "Cluster is still being demoted; repeat this command when it has a standby leader"
                : "Cluster is still being promoted; repeat this command when it has a primary."
                        + " Promoting the other cluster now causes split-brain";
    }

    private boolean hasOppositeConfiguration(ClusterPicture picture) {
        return picture.view().config().isPresent()
                && picture.settings().otherSite().isPresent() == (turn == Turn.PROMOTE);
    }

    /** Refuses while the cluster has logical slots. */
    public static void checkDemotion(ClusterPicture picture) {
        Optional<String> refusal = picture.view().status().logicalSlots().demotionRefusal();
        if (refusal.isPresent()) {
            throw new CtlError(refusal.get());
        }
    }

    private void warnOfLogicalSlots(LogicalSlots slots) {
        String copies =
                slots.failover().isEmpty()
                        ? ""
                        : " Drop the failover slots first, or their copies on the standbys will retain WAL without end.";
        slots.lossInDemotion().ifPresent(loss -> console.warn(surroundings.clock(), loss + copies));
    }

    /** Whether the primary cluster is still unreachable after a short wait. */
    private boolean warnIfPrimaryUnreachable(ClusterPicture picture) throws InterruptedException {
        Optional<OtherSite> site = picture.settings().otherSite();
        if (site.isEmpty()) {
            return false;
        }
        Optional<String> errors = new PrimaryClusterProbe(surroundings, site.get()).awaitResponse();
        errors.ifPresent(
                reasons ->
                        console.warn(
                                surroundings.clock(),
                                "Could not connect to the primary cluster from this host ("
                                        + reasons
                                        + "). If the standby leader cannot connect either, commits that have not been"
                                        + " replicated to this cluster will be lost. If the primary cluster still accepts"
                                        + " writes, promotion causes split-brain."));
        return errors.isPresent();
    }

    private boolean leads(Member member) {
        return member.role().filter(role -> role == turn.leader).isPresent();
    }

    private void printTable(ClusterPicture picture) {
        new MemberListing(picture).print(console, Format.PRETTY, false);
    }

    private static boolean streams(Member leader) {
        return leader.replicationState().equals(Optional.of("streaming"));
    }

    /**
     * Refuses or warns if the standby leader still streams from the primary cluster. Of several
     * hosts, it streams only from one that accepts writes; a single host may be a standby.
     */
    public static void checkPromotion(ClusterPicture picture, Console console) {
        if (picture.view().leaderMember().filter(ClusterRoleFlow::streams).isEmpty()) {
            return;
        }
        boolean writes =
                picture.settings().otherSite().filter(site -> site.hosts().size() > 1).isPresent();
        if (writes) {
            throw new CtlError(
                    "The primary cluster still accepts writes. Demote it first; if you"
                            + " just did, or if it has just failed, try again in 10 s. --force promotes anyway,"
                            + " which causes split-brain and loses the commits of one cluster");
        }
        console.errorLine(
                "This cluster still streams from the primary cluster. If that cluster"
                        + " accepts writes, demote it first. Otherwise promotion causes"
                        + " split-brain and loses the commits of one cluster.");
    }

    private void confirm() {
        String cluster = session.cluster() + " cluster";
        if (!console.confirm("Are you sure you want to " + turn.verb + " " + cluster + "?")) {
            throw new CtlError("Aborted cluster " + turn.noun);
        }
    }

    /** How it ended, if nothing is to be waited for. */
    private Optional<Verdict> patch(
            Member leader, Optional<Map<String, Object>> section, boolean acceptDataLoss) {
        String path = acceptDataLoss ? "/config?force=true" : "/config";
        Map<String, Object> body =
                Collections.singletonMap("standby_cluster", section.orElse(null));
        String failed = "Failed to " + turn.verb + " " + session.cluster() + " cluster: ";
        try {
            RestResponse answer =
                    session.api().send(leader, "PATCH", path, Optional.of(body), MemberApi.SHORT);
            if (answer.status() == 200) {
                return Optional.empty();
            }
            RefusedLogin.explain(console, answer);
            throw new CtlError(
                    failed
                            + "/config PATCH status code="
                            + answer.status()
                            + ", ("
                            + answer.text()
                            + ")");
        } catch (NoResponseException e) {
            if (!e.mayHaveArrived()) {
                throw new CtlError(failed + e.getMessage(), e);
            }
            console.line("Result unknown, details: no response, " + e.getMessage());
            return Optional.of(Verdict.UNKNOWN);
        }
    }

    /** Without a bound: a server may take long to stop, or to fetch what it lacks. */
    private Verdict await(String before) throws InterruptedException {
        String said = "";
        // The first reads can still show the old configuration.
        boolean changeSeen = false;
        for (int look = 0; true; look++) {
            ClusterPicture picture = session.current();
            if (changeSeen && hasOppositeConfiguration(picture)) {
                throw new CtlError(
                        "Cluster "
                                + turn.noun
                                + " was cancelled by another change of standby_cluster; check the roles of both clusters with: matriarchctl list");
            }
            changeSeen = !hasOppositeConfiguration(picture);
            ClusterView view = picture.view();
            Optional<Member> leader = view.leaderMember();
            Optional<String> former =
                    Optional.ofNullable(view.members().get(before)).map(Member::state);
            boolean done = leader.filter(this::leads).filter(Member::isRunning).isPresent();
            boolean comesBack =
                    turn == Turn.DEMOTE
                            && former.filter(state -> !state.equals("running")).isPresent();
            String time = OperatorTime.seconds(surroundings.clock()) + " ";
            if (done && !comesBack) {
                console.line(time + "cluster is successfully " + turn.verb + "d");
                printTable(session.current());
                return Verdict.DONE;
            }
            boolean moved = leader.filter(member -> !member.name().equals(before)).isPresent();
            String state =
                    "cluster is unlocked: "
                            + (view.isUnlocked() ? "True" : "False")
                            + ", leader role: "
                            + leader.flatMap(Member::role).map(Role::text).orElse("None")
                            + ", leader state: "
                            + leader.map(Member::state).orElse("None")
                            + former.filter(was -> moved)
                                    .map(was -> ", previous leader state: '" + was + "'")
                                    .orElse("");
            if (look % LOOKS_A_LINE == 0 || !state.equals(said)) {
                console.line(time + state);
                said = state;
            }
            if (look == LOOKS_BEFORE_HINT) {
                explainWaitForArchive(picture, before);
            }
            surroundings.nap().take(LOOK);
        }
    }

    private void explainWaitForArchive(ClusterPicture picture, String formerPrimary) {
        if (picture.settings().otherSite().filter(site -> site.hosts().isEmpty()).isPresent()) {
            console.warn(
                    surroundings.clock(),
                    "The demotion waits until %1$s has archived all its WAL; see the log of %1$s. Promoting the other cluster now can lose commits. To undo the demotion, run: matriarchctl promote-cluster %2$s"
                            .formatted(formerPrimary, session.cluster()));
        }
    }
}
