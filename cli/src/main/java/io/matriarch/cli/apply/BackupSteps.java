package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Repository;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.restore.RestoreTestRunner;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of the section {@code backup}. */
final class BackupSteps {
    /** No limit suits every database. This one only ends a forgotten command. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofDays(7);

    private BackupSteps() {}

    private static String names(List<BackupHost> hosts) {
        return hosts.stream().map(BackupHost::name).collect(Collectors.joining(", "));
    }

    private static void call(
            StepRunner runner, List<BackupHost> hosts, String function, String... arguments) {
        ClusterSpec cluster = runner.facts().files().cluster();
        AtOnce.ask(
                hosts,
                it -> BackupHost.call(runner.ssh(), cluster, it.address(), function, arguments));
    }

    /** Calls a function on the host that takes backups: the repository host or the primary. */
    private static Map<String, String> callBackupHost(
            StepRunner runner, Repository repository, String function) throws InterruptedException {
        ClusterSpec cluster = runner.facts().files().cluster();
        ClusterView view = runner.view();
        Optional<String> leader =
                cluster.members().stream()
                        .filter(it -> view.isLeader(it.name()))
                        .map(ClusterNode::host)
                        .findFirst();
        String address =
                repository
                        .host()
                        .or(() -> leader)
                        .orElseThrow(() -> new StepFailure("the cluster has no leader"));
        return BackupHost.call(
                runner.ssh().withTimeout(BACKUP_TIMEOUT), cluster, address, function);
    }

    record CheckSharing(Repository repository, List<BackupHost> members) implements Step {
        @Override
        public String title() {
            return "check that %s share %s".formatted(names(members), repository);
        }

        @Override
        public void run(StepRunner runner) {
            String file = repository.directory().orElseThrow() + "/.matriarch-" + UUID.randomUUID();
            call(runner, members.subList(0, 1), "create_probe", file);
            try {
                call(runner, members, "find_probe", file, members.get(0).name());
            } finally {
                call(runner, members.subList(0, 1), "delete_probe", file);
            }
        }
    }

    record Install(List<BackupHost> hosts) implements Step {
        @Override
        public String title() {
            return "install pgBackRest's configuration and units on " + names(hosts);
        }

        @Override
        public void run(StepRunner runner) {
            AtOnce.ask(hosts, host -> install(runner, host));
        }

        private static Map<String, String> install(StepRunner runner, BackupHost host) {
            Repository repository = host.wanted().orElseThrow().section().repository();
            String directory = host.isMember() ? "" : repository.directory().orElseThrow();
            List<String> arguments = host.files().arguments(directory, repository.location());
            return BackupHost.call(
                    runner.ssh(),
                    runner.facts().files().cluster(),
                    host.address(),
                    "install",
                    arguments.toArray(String[]::new));
        }
    }

    record Remove(List<BackupHost> hosts) implements Step {
        @Override
        public String title() {
            return "remove pgBackRest's configuration and units from %s; no backup is deleted"
                    .formatted(names(hosts));
        }

        @Override
        public void run(StepRunner runner) {
            call(runner, hosts, "remove");
        }
    }

    /** Uses the new files, also before they are installed. */
    record CheckAccess(List<BackupHost> members) implements Step {
        @Override
        public String title() {
            return "check that the repository host accepts " + names(members);
        }

        @Override
        public void run(StepRunner runner) {
            ClusterSpec cluster = runner.facts().files().cluster();
            AtOnce.ask(
                    members,
                    host ->
                            BackupHost.call(
                                    runner.ssh(),
                                    cluster,
                                    host.address(),
                                    "check_access",
                                    Stream.of(BackupSection.CONFIG, "tls-ca.crt", "tls.pem")
                                            .map(
                                                    name ->
                                                            host.files()
                                                                    .wanted()
                                                                    .get(
                                                                            BackupFiles.path(
                                                                                    cluster, name)))
                                            .toArray(String[]::new)));
        }
    }

    record CreateStanza(Repository repository, BackupHost member) implements Step {
        @Override
        public String title() {
            return "create the stanza in " + repository;
        }

        @Override
        public void run(StepRunner runner) {
            call(runner, List.of(member), "create_stanza");
        }
    }

    record CheckArchiving(Repository repository) implements Step {
        @Override
        public String title() {
            return "check that the primary archives its WAL";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            callBackupHost(runner, repository, "check_archiving");
        }
    }

    /**
     * @param outdated the newest backup, if the repository can lack the WAL after it
     */
    record TakeBackup(Repository repository, Optional<RepositoryListing.Backup> outdated)
            implements Step {
        @Override
        public String title() {
            return outdated.isPresent()
                    ? "take a backup"
                    : "take a backup, unless there is a current one";
        }

        /**
         * Until the first checkpoint after a promotion, pg_control has the old timeline, and
         * pgBackRest fails with its error 58.
         */
        static Optional<String> reasonToWait(ClusterView view) {
            Optional<Member> primary = view.leaderMember().filter(Member::isPrimary);
            if (primary.isEmpty()) {
                return Optional.of("the cluster has no primary");
            }
            return primary.filter(it -> !it.checkpointAfterPromote())
                    .map(it -> it.name() + " has not finished the checkpoint after its promotion");
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.await(TakeBackup::reasonToWait);
            RepositoryListing listing = take(runner, "take");
            if (outdated.isPresent() && outdated.equals(listing.newest())) {
                listing = take(runner, "take_now");
            }
            String reason = listing.error().orElse("the primary may have changed");
            runner.report(
                    "the newest backup is "
                            + listing.newest()
                                    .orElseThrow(
                                            () -> new StepFailure("found no backup: " + reason))
                                    .label());
        }

        private RepositoryListing take(StepRunner runner, String function)
                throws InterruptedException {
            return new BackupHost(
                            "", "", Optional.empty(), callBackupHost(runner, repository, function))
                    .listing();
        }
    }

    record StartTimers(List<BackupHost> hosts) implements Step {
        @Override
        public String title() {
            return "start the backup timers on " + names(hosts);
        }

        @Override
        public void run(StepRunner runner) {
            call(runner, hosts, "start_timers");
        }
    }

    record TestRestore() implements Step {
        @Override
        public String title() {
            return "test a restore beside the running cluster, and discard it";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            if (new RestoreTestRunner(runner.surroundings(), runner.client().session).run()
                    != Verdict.DONE) {
                throw new StepFailure("the restore test has not passed");
            }
        }
    }

    record AwaitDaemons() implements Step {
        @Override
        public String title() {
            return "wait until all members are ready for a restore";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            runner.await(
                    view ->
                            runner.facts().files().cluster().members().stream()
                                    .filter(member -> !view.members().containsKey(member.name()))
                                    .map(member -> member.name() + " is not in the DCS")
                                    .findFirst());
        }
    }
}
