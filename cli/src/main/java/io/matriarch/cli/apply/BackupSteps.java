package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Repository;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.restore.RestoreTestRunner;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of the section {@code backup}. */
final class BackupSteps {
    /** No limit suits every database. This one only ends a forgotten command. */
    static final Duration BACKUP_TIMEOUT = Duration.ofDays(7);

    private BackupSteps() {}

    /**
     * How far the checks of newly installed files have come. The hosts record it until they have
     * passed, so that a repeated run does not succeed without them.
     */
    enum Check {
        INSTALLED,
        ARCHIVING,
        BACKUP,
        RESTORE;

        static Optional<Check> parse(String text) {
            return Stream.of(values()).filter(it -> it.word().equals(text)).findFirst();
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Runs a check or the first backup, and records on these hosts that it has not passed yet. */
    record Recorded(Check check, List<BackupHost> hosts, Step step) implements Step {
        @Override
        public String title() {
            return step.title();
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            call(runner, hosts, new BackupRequest.MarkCheck(Optional.of(check.word())));
            step.run(runner);
            call(runner, hosts, new BackupRequest.MarkCheck(Optional.empty()));
        }
    }

    private static String names(List<BackupHost> hosts) {
        return hosts.stream().map(BackupHost::name).collect(Collectors.joining(", "));
    }

    private static void call(StepRunner runner, List<BackupHost> hosts, BackupRequest request) {
        AtOnce.each(hosts, it -> runner.ssh().call(it.address(), request));
    }

    /** The host that takes backups: the repository host or the primary. */
    static String backupHost(ClusterSpec cluster, Repository repository, ClusterView view) {
        return repository
                .host()
                .or(
                        () ->
                                view.leader()
                                        .flatMap(
                                                leader ->
                                                        cluster.members().stream()
                                                                .filter(
                                                                        it ->
                                                                                it.name()
                                                                                        .equals(
                                                                                                leader))
                                                                .findFirst())
                                        .map(ClusterNode::host))
                .orElseThrow(() -> new StepFailure("the cluster has no leader"));
    }

    private static Map<String, String> callBackupHost(
            StepRunner runner, Repository repository, BackupRequest request)
            throws InterruptedException {
        ClusterSpec cluster = runner.facts().files().cluster();
        return runner.ssh()
                .withTimeout(BACKUP_TIMEOUT)
                .call(backupHost(cluster, repository, runner.view()), request);
    }

    record Expire(BackupHost host, List<String> labels) implements Step {
        @Override
        public String title() {
            return "delete the backups that keep_days no longer keeps, with their WAL: "
                    + String.join(", ", labels);
        }

        @Override
        public void run(StepRunner runner) {
            runner.ssh()
                    .withTimeout(BACKUP_TIMEOUT)
                    .call(
                            host.address(),
                            new BackupRequest.Expire(host.wanted().orElseThrow().config()));
        }
    }

    record CheckSharing(Repository repository, List<BackupHost> members) implements Step {
        @Override
        public String title() {
            return "check that %s share %s".formatted(names(members), repository);
        }

        @Override
        public void run(StepRunner runner) {
            String file = repository.directory().orElseThrow() + "/.matriarch-" + UUID.randomUUID();
            call(runner, members.subList(0, 1), new BackupRequest.CreateProbe(file));
            try {
                call(runner, members, new BackupRequest.FindProbe(file, members.get(0).name()));
            } finally {
                call(runner, members.subList(0, 1), new BackupRequest.DeleteProbe(file));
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
            AtOnce.each(hosts, host -> install(runner, host));
        }

        private static void install(StepRunner runner, BackupHost host) {
            Repository repository = host.wanted().orElseThrow().section().repository();
            String directory = host.isMember() ? "" : repository.directory().orElseThrow();
            runner.ssh()
                    .call(
                            host.address(),
                            new BackupRequest.InstallBackups(
                                    directory, repository.location(), host.files().wanted()));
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
            call(runner, hosts, new BackupRequest.RemoveBackups());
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
            AtOnce.each(
                    members,
                    host ->
                            runner.ssh()
                                    .call(host.address(), request(host.wanted().orElseThrow())));
        }

        private static BackupRequest request(BackupFiles wanted) {
            Map<String, String> files = wanted.all();
            return new BackupRequest.CheckAccess(
                    wanted.config(),
                    files.get(wanted.path("tls-ca.crt")),
                    files.get(wanted.path("tls.pem")));
        }
    }

    record CreateStanza(Repository repository, BackupHost member) implements Step {
        @Override
        public String title() {
            return "create the stanza in " + repository;
        }

        @Override
        public void run(StepRunner runner) {
            call(runner, List.of(member), new BackupRequest.CreateStanza());
        }
    }

    record CheckArchiving(Repository repository) implements Step {
        @Override
        public String title() {
            return "check that the primary archives its WAL";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            callBackupHost(runner, repository, new BackupRequest.CheckArchiving());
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
            RepositoryListing listing = take(runner, new BackupRequest.RunBackupJob());
            if (outdated.isPresent() && outdated.equals(listing.newest())) {
                listing =
                        take(
                                runner,
                                new BackupRequest.TakeBackup(
                                        List.of(listing.backupOptions("diff"))));
            }
            runner.report(listing.describeNewest());
        }

        private RepositoryListing take(StepRunner runner, BackupRequest request)
                throws InterruptedException {
            return RepositoryListing.of(callBackupHost(runner, repository, request));
        }
    }

    record StartTimers(List<BackupHost> hosts) implements Step {
        @Override
        public String title() {
            return "start the backup timers on " + names(hosts);
        }

        @Override
        public void run(StepRunner runner) {
            call(runner, hosts, new BackupRequest.StartTimers());
        }
    }

    record TestRestore() implements Step {
        @Override
        public String title() {
            return "test a restore beside the running cluster, and discard it";
        }

        @Override
        public void run(StepRunner runner) throws InterruptedException {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            Surroundings quiet =
                    runner.surroundings()
                            .printingTo(new PrintStream(output, true, StandardCharsets.UTF_8));
            boolean passed = false;
            try {
                passed =
                        new RestoreTestRunner(quiet, runner.client().session).run() == Verdict.DONE;
            } finally {
                boolean all = !passed;
                output.toString(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> all || line.contains("Warning"))
                        .forEach(runner::report);
            }
            if (!passed) {
                throw new StepFailure("the restore test has not passed");
            }
            runner.report("The restore test has passed.");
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
