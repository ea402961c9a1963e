package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.ProblemCode;

/** The problems of a member that waits for its log, an authentication server or a command. */
final class DependencyChecks {
    private static final String REPAIR_LOG =
            "on %s, restart the service that reads the log, as with \"systemctl restart systemd-journald\", or repair the storage of the log directory";

    private DependencyChecks() {}

    static Finding blockedLogWrite(String name) {
        return Finding.of(
                        ProblemCode.LOG_BLOCKED,
                        "PostgreSQL on %s cannot write its log, so each process that logs is blocked"
                                .formatted(name))
                .withRemedy(REPAIR_LOG.formatted(name));
    }

    static Finding stalledLog(String name) {
        return Finding.of(
                        ProblemCode.LOG_BLOCKED,
                        "the log of %s is blocked, so log lines can be lost".formatted(name))
                .withRemedy(REPAIR_LOG.formatted(name));
    }

    static Finding blockedLogin(String name) {
        return Finding.of(
                        ProblemCode.LOGINS_BLOCKED,
                        "logins to %s wait for an authentication server".formatted(name))
                .withRemedy(
                        "on %s, check the LDAP, RADIUS or PAM service of the pg_hba rules, and the lookup of users and host names; \"ps -f\" on that process shows the role and the client"
                                .formatted(name));
    }

    static Finding hangingPrePromote(String name) {
        return Finding.of(
                        ProblemCode.COMMAND_HANGING,
                        "the promotion of %s waits for its pre_promote script".formatted(name))
                .critical()
                .withRemedy(
                        "on %s, repair what the script waits for; if you terminate the script, the promotion fails and the leader election runs again"
                                .formatted(name));
    }

    static Finding hangingRecoveryEnd(String name) {
        return Finding.of(
                        ProblemCode.COMMAND_HANGING,
                        "the promotion of %s waits for recovery_end_command".formatted(name))
                .critical()
                .withRemedy(
                        "on %s, repair what that command waits for; do not kill it, because PostgreSQL then stops"
                                .formatted(name));
    }

    static Finding hangingCommand(String name) {
        return Finding.of(
                        ProblemCode.COMMAND_HANGING,
                        "PostgreSQL on %s waits for a command that does not end".formatted(name))
                .withRemedy(
                        "on %s, repair what that command waits for; if it still hangs, end it and its child processes with SIGKILL, because it can ignore SIGTERM; give it a timeout with \"timeout -s KILL\""
                                .formatted(name));
    }
}
