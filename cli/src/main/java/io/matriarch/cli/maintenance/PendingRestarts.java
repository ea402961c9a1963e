package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.engine.model.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Selects the members for {@code restart --pending} without {@code --rolling}. */
public final class PendingRestarts {
    private PendingRestarts() {}

    /**
     * The members that have a pending restart. The leader comes last, unless it lowers a limit.
     *
     * <p>Patroni and older releases cannot say that they have applied the configuration. They have
     * no member id, and their member key decides.
     */
    public static List<Member> among(
            Surroundings surroundings,
            CtlSession session,
            ClusterPicture picture,
            List<Member> members)
            throws InterruptedException {
        List<Member> asked = members.stream().filter(member -> member.id().isPresent()).toList();
        for (Member late : new AppliedConfig(surroundings, session).await(picture, asked)) {
            surroundings
                    .console()
                    .errorLine(late.name() + " has not applied the configuration; see its log.");
        }
        List<Member> pending = new ArrayList<>();
        boolean leaderFirst = false;
        boolean raises = false;
        for (Member member : members) {
            MemberStatus status =
                    asked.contains(member)
                            ? MemberStatus.of(session.api(), member)
                            : MemberStatus.ofKey(picture.record(member.name()));
            if (status.isRestartPending() || picture.isRestartPending(member.name())) {
                pending.add(member);
                raises |= !status.raisedLimits().isEmpty();
                leaderFirst |=
                        picture.view().isLeader(member.name()) && !status.loweredLimits().isEmpty();
            }
        }
        if (leaderFirst && raises) {
            surroundings
                    .console()
                    .errorLine(
                            "One limit is lowered and another is raised, so the replicas stop replaying WAL until they restart. --rolling avoids that.");
        }
        Comparator<Member> leaderLast =
                Comparator.comparing(member -> picture.view().isLeader(member.name()));
        pending.sort(leaderFirst ? leaderLast.reversed() : leaderLast);
        return pending;
    }
}
