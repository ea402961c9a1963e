package io.matriarch.cli.apply;

import java.util.List;

/**
 * One step of a plan. Each step is safe to interrupt, because the next plan is made from new facts.
 *
 * @param targets the names of nodes, unless the kind says otherwise
 */
record Step(Kind kind, List<String> targets) {
    enum Kind {
        WRITE("update the files in the cluster's directory"),
        /** Targets are roles. */
        SET_PASSWORDS("change the password of %s in PostgreSQL"),
        INSTALL("install the files on %s, and reload if needed"),
        START("start %s"),
        WAIT("wait for a healthy cluster with %s"),
        /** The target is a Raft address. */
        ADD_VOTER("add the Raft voter %s"),
        /** The target is a Raft address. */
        REMOVE_VOTER("remove the Raft voter %s"),
        SWITCH_OVER("switch over from %s; writes fail during the switchover"),
        /** The target is a host. */
        RETIRE("stop and disable the daemon on %s; its data is kept"),
        RECORD_REMOVALS("update removed_members in the dynamic configuration"),
        PAUSE("turn on maintenance mode, so that PostgreSQL keeps running"),
        RESTART_DAEMON("restart the daemon of %s"),
        RESUME("turn off the maintenance mode that apply has turned on"),
        /** Targets are parameters. */
        RESTART_POSTGRES(
                "if a restart is pending for %s, run a rolling restart; writes fail during its switchover"),
        DROP_OLD_CA("stop trusting the old CA on %s"),
        CHECK_LOGINS("check that the members can log in to %s");

        private final String title;

        Kind(String title) {
            this.title = title;
        }
    }

    String title() {
        return kind.title.formatted(String.join(", ", targets));
    }
}
