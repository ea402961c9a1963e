package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The members that a load balancer, a pooler or keepalived is configured for. */
record RoutedCluster(String name, List<RoutedMember> members) {
    /** The members that have published their address. Warns about the others. */
    static RoutedCluster published(CtlSession session, Console console) {
        List<RoutedMember> members = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (Member member : session.current().view().members().values()) {
            RoutedMember.of(member).ifPresentOrElse(members::add, () -> unknown.add(member.name()));
        }
        if (members.isEmpty()) {
            throw new CtlError(
                    "No member of cluster "
                            + session.cluster()
                            + " has published its address; start the members, or use"
                            + " --offline to take them from the configuration");
        }
        if (!unknown.isEmpty()) {
            console.errorLine(
                    "Skipped members that have not published their address: "
                            + String.join(", ", unknown)
                            + ". Generate the file again when they are running.");
        }
        return new RoutedCluster(session.cluster(), members);
    }

    Optional<RoutedMember> member(String memberName) {
        return members.stream().filter(it -> it.name().equals(memberName)).findFirst();
    }

    String memberNames() {
        return members.stream().map(RoutedMember::name).collect(Collectors.joining(", "));
    }

    List<RoutedMember> without(RoutedMember member) {
        return members.stream().filter(it -> !it.equals(member)).toList();
    }
}
