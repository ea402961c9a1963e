package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.Revision;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.Marker;
import io.matriarch.engine.host.MemberRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the directory with what the hosts have recorded of the last run. A directory that has
 * missed that run would undo it.
 */
record AppliedSource(Facts facts, ClusterDirectory directory, Source source) {
    /** The two files as they were when the run began. */
    record Source(String cluster, String passwords) {
        static Source of(ClusterDirectory directory) {
            return new Source(directory.source(), directory.passwords().text());
        }

        /** Shows no password. */
        @Override
        public String toString() {
            return HostProtocol.checksum(cluster);
        }
    }

    /** The checksums of the passwords that this copy of the secrets has seen in the cluster. */
    private static final String SEEN = SecretFiles.PREFIX + "applied.txt";

    /** The host of a member that has the record of the latest run. */
    static Optional<HostFacts> newest(List<Node> nodes) {
        return nodes.stream()
                .filter(
                        node ->
                                node.host().has(Fact.CLUSTER_FILE)
                                        && node.host().belongsTo(node.files()))
                .map(Node::host)
                .max(Comparator.comparing(HostFacts::revisionNumber));
    }

    /** Adds the step that records this run, and refuses the changes of an outdated directory. */
    void check(ApplyPlan plan, boolean allowOutdated) {
        if (!plan.changesHosts()) {
            if (plan.obstacles.isEmpty()
                    && !plan.partial
                    && !isRecorded()
                    && (allowOutdated || missed().isEmpty())) {
                plan.steps.addFirst(new RecordRun(source));
            }
            return;
        }
        // Without any record, as in a new checkout of a cluster from an earlier release, it is a
        // guess.
        boolean certain = directory.revision().isPresent() || newest(facts.nodes()).isPresent();
        missed().ifPresent(
                        text ->
                                (certain && !allowOutdated ? plan.obstacles : plan.warnings)
                                        .add(text));
        plan.steps.addFirst(new RecordRun(source));
    }

    private boolean isRecorded() {
        return facts.nodes().stream()
                .filter(node -> !node.spec().witness())
                .allMatch(node -> isSource(node.host()) && hasPasswords(node.host()));
    }

    private boolean isSource(HostFacts host) {
        return isSame(host, source.cluster());
    }

    /** Comments and layout do not count. */
    private static boolean isSame(HostFacts host, String text) {
        return ConfigFile.of(host.get(Fact.CLUSTER_FILE))
                .document()
                .equals(ConfigFile.of(text).document());
    }

    private String checksum() {
        return HostProtocol.checksum(source.passwords());
    }

    private boolean hasPasswords(HostFacts host) {
        return host.get(Fact.PASSWORDS_CHECKSUM).equals(checksum());
    }

    private Optional<String> missed() {
        Optional<HostFacts> last = newest(facts.nodes());
        if (last.filter(
                        host ->
                                !hasPasswords(host)
                                        && !seen().contains(host.get(Fact.PASSWORDS_CHECKSUM)))
                .isPresent()) {
            return Optional.of(
                    "another copy of the subdirectory \"secrets\" has changed the passwords, and this run can undo that; get that copy, or see the plan with --allow-outdated --dry-run");
        }
        boolean known =
                facts.revisions()
                                .allMatch(
                                        host ->
                                                directory
                                                        .revision()
                                                        .filter(it -> it.includes(host))
                                                        .isPresent())
                        || last.filter(
                                        host ->
                                                isSource(host)
                                                        || GitHistory.has(
                                                                directory.path(),
                                                                text -> isSame(host, text)))
                                .isPresent();
        return Optional.of(
                        "another copy of this directory has changed the cluster, and this run can undo those changes; commit and pull its cluster.yml (\"git log\" must show it, which fails in a shallow clone or in one of another user), use that copy, or see the plan with --allow-outdated --dry-run")
                .filter(_ -> !known);
    }

    private String seen() {
        return directory.recorded(SEEN).orElse("");
    }

    /** Notes that the directory is up to date, so that a later edit of it is not refused. */
    void acknowledge() {
        newest(facts.nodes()).filter(this::hasPasswords).ifPresent(_ -> rememberPasswords());
        newest(facts.nodes())
                .filter(this::isSource)
                .flatMap(host -> Revision.parse(host.get(Fact.REVISION)))
                .filter(
                        revision ->
                                directory.revision().filter(it -> it.includes(revision)).isEmpty())
                .ifPresent(revision -> directory.record(Revision.FILE, revision.text()));
    }

    private void rememberPasswords() {
        if (!seen().contains(checksum())) {
            directory.record(SEEN, seen() + checksum() + "\n");
        }
    }

    /** A witness has no passwords, and so gets only the revision. */
    void writeToHosts(StepRunner runner, DynamicValues base) {
        String revision = directory.revision().orElseThrow().text();
        MemberRequest ofMember =
                new MemberRequest.Mark(
                        Map.of(
                                Marker.CLUSTER_FILE.name(), source.cluster(),
                                Marker.PASSWORDS.name(), source.passwords(),
                                Marker.BOOTSTRAP.name(), facts.history().baseText(base),
                                Marker.REVISION.name(), revision),
                        false);
        AtOnce.each(
                facts.nodes(),
                node ->
                        runner.call(
                                List.of(node),
                                node.spec().witness()
                                        ? MemberRequest.Mark.of(Marker.REVISION, revision)
                                        : ofMember));
    }

    /** It comes before any change. */
    record RecordRun(Source source) implements Step {
        @Override
        public String title() {
            return "record this version of cluster.yml on the hosts";
        }

        @Override
        public void run(StepRunner runner) {
            Facts facts = runner.facts();
            ClusterDirectory directory = runner.directory();
            AppliedSource applied = new AppliedSource(facts, directory, source);
            // The directory comes first, so that an interruption does not make it outdated.
            directory.record(
                    Revision.FILE,
                    Revision.after(Stream.concat(directory.revision().stream(), facts.revisions()))
                            .text());
            applied.rememberPasswords();
            applied.writeToHosts(runner, facts.history().base());
        }
    }
}
