package io.matriarch.cli.apply;

import io.matriarch.engine.host.MemberRequest;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One step of a plan. Each step is safe to interrupt, because the next plan is made from new facts.
 * The steps for files and daemons are here. Membership changes and the sections of {@code
 * cluster.yml} have their own.
 */
interface Step {
    /** The line in the plan. It has no secret. */
    String title();

    /**
     * @throws StepFailure if the step has failed, or what it relies on is no longer true
     */
    void run(StepRunner runner) throws InterruptedException;

    static String names(List<Node> nodes) {
        return nodes.stream().map(Node::name).collect(Collectors.joining(", "));
    }

    record WriteFiles() implements Step {
        @Override
        public String title() {
            return "update the files in the cluster's directory";
        }

        @Override
        public void run(StepRunner runner) {
            runner.directory().update(runner.facts().files());
            if (runner.facts().files().changesSecrets()) {
                runner.report(
                        "The subdirectory \"secrets\" has changed; update your copies of it.");
            }
        }
    }

    record SetPasswords(List<String> roles) implements Step {
        @Override
        public String title() {
            return "change the password of %s in PostgreSQL".formatted(String.join(", ", roles));
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.setPasswords(roles);
        }
    }

    record Install(List<Node> nodes) implements Step {
        @Override
        public String title() {
            return "install the files on %s, and reload if needed".formatted(names(nodes));
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.install(nodes);
        }
    }

    record Start(List<Node> nodes) implements Step {
        @Override
        public String title() {
            return "start " + names(nodes);
        }

        @Override
        public void run(StepRunner runner) {
            runner.call(nodes, new MemberRequest.Start());
        }
    }

    record Wait(List<Node> nodes) implements Step {
        @Override
        public String title() {
            return "wait for a healthy cluster with " + names(nodes);
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.awaitHealthy(nodes);
        }
    }

    record Pause() implements Step {
        @Override
        public String title() {
            return "turn on maintenance mode, so that PostgreSQL keeps running";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.pause();
        }
    }

    record RestartDaemon(Node node) implements Step {
        @Override
        public String title() {
            return "restart the daemon of " + node.name();
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.restartDaemon(node);
        }
    }

    record Resume() implements Step {
        @Override
        public String title() {
            return "turn off the maintenance mode that apply has turned on";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.resume();
        }
    }

    record RestartPostgres(List<String> parameters) implements Step {
        @Override
        public String title() {
            return "if a restart is pending for %s, run a rolling restart; writes fail during its switchover, which empties unlogged tables"
                    .formatted(String.join(", ", parameters));
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.restartPostgres(parameters);
        }
    }

    record DropOldCa(List<Node> nodes) implements Step {
        @Override
        public String title() {
            return "stop trusting the old CA on " + names(nodes);
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.dropOldCa();
        }
    }

    record CheckLogins(List<Node> servers) implements Step {
        @Override
        public String title() {
            return "check that the members can log in to " + names(servers);
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.checkLogins(servers);
        }
    }
}
