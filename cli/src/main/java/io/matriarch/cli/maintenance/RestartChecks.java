package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What must hold before the members are restarted in turn. */
record RestartChecks(CtlSession session) {
    /** A restarted server must start, and must be able to replicate again. */
    void checkRestarts(Plan plan, List<Member> members, Set<String> selected) {
        MemberCheckApi checks = new MemberCheckApi(session.api());
        List<Member> restarting =
                members.stream().filter(it -> selected.contains(it.name())).toList();
        for (Member member : restarting) {
            checks.restartErrors(member)
                    .forEach(
                            error ->
                                    plan.obstacle(
                                            "PostgreSQL on %s would not start again: %s"
                                                    .formatted(member.name(), error)));
        }
        for (LoginRejection rejection : checks.rejectedLogins(members)) {
            if (rejection.stopsReplication()) {
                plan.obstacle(rejection.text() + "; correct pg_hba or the password first");
            } else {
                plan.note(rejection.text());
            }
        }
    }

    void checkCluster(
            Plan plan, ClusterPicture picture, ClusterHealth health, Set<String> expected) {
        if (picture.settings().pause()) {
            plan.obstacle(
                    "maintenance mode is on, so a member that fails would be neither started nor"
                            + " replaced; run \"matriarchctl resume\" first");
        }
        if (picture.view().failover().isPresent()) {
            plan.obstacle(
                    "a switchover is scheduled or in progress; wait for it, or run \"matriarchctl flush %s switchover\""
                            .formatted(session.cluster()));
        }
        health.problems(expected)
                .forEach(problem -> plan.obstacle(problem + "; see \"matriarchctl explain\""));
        for (Member member : picture.view().members().values()) {
            if (member.scheduledRestart().isPresent()) {
                plan.obstacle(member.name() + " has a scheduled restart; flush it first");
            }
            if (!health.status(member.name()).document().isPatroni()) {
                refusedAccess(member, picture).ifPresent(plan::obstacle);
            }
        }
    }

    /** Tries the credentials on a protected route that changes nothing. Patroni has none. */
    private Optional<String> refusedAccess(Member member, ClusterPicture picture) {
        try {
            RestResponse answer =
                    session.api()
                            .send(
                                    member,
                                    "POST",
                                    "/config-check",
                                    picture.view().config(),
                                    MemberApi.SHORT);
            return answer.status() == 401 || answer.status() == 403
                    ? Optional.of(
                            "%s refuses requests from this matriarchctl: %s; check ctl.authentication and restapi.allowlist"
                                    .formatted(member.name(), answer.text()))
                    : Optional.empty();
        } catch (NoResponseException e) {
            return Optional.of(member.name() + " does not respond: " + e.getMessage());
        }
    }
}
