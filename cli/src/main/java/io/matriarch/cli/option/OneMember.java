package io.matriarch.cli.option;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that pick one member, by its role or by its name; without them it is the leader. */
public final class OneMember {
    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleFilter.Word.class,
            description =
                    "Use a member with this role: leader, primary, standby-leader,"
                            + " replica, standby or any.")
    private RoleFilter role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "NAME",
            description = "Use the member with this name.")
    private String name;

    /** Before anything is asked for: the two options name two things. */
    public void check() {
        if (role != null && name != null) {
            throw new CtlError("--role and --member are mutually exclusive options");
        }
    }

    public RoleFilter role() {
        return name != null ? RoleFilter.ANY : Optional.ofNullable(role).orElse(RoleFilter.LEADER);
    }

    /** Those that will do, in the store's order. */
    public List<Member> among(ClusterView view) {
        return role().select(view).stream()
                .filter(member -> name == null || member.name().equals(name))
                .toList();
    }

    /** What nobody was found for. */
    public String wanted() {
        if (name != null) {
            return "No connection to member " + name + " is available";
        }
        return role == null
                ? "No connection is available"
                : "No connection to role '" + role.word() + "' is available";
    }
}
