package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.BackupKey;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Repository;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.MemberRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gets a lost directory back from the hosts of its cluster. No host has the CA's key, or the
 * password of a database's owner.
 *
 * @param sshOptions each as {@code NAME=VALUE}
 */
public record DirectoryRecovery(
        Surroundings surroundings, ClusterDirectory directory, List<String> sshOptions) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * @param host of any member
     */
    public ClusterSpec run(String host, Path configDir, Consumer<String> warnings) {
        try (SshConnections connections = new SshConnections(sshOptions, surroundings.nap())) {
            HostFacts first =
                    new HostFacts(
                            host,
                            new Ssh(connections, "", configDir, TIMEOUT)
                                    .call(host, new MemberRequest.Export()));
            if (!first.has(Fact.CLUSTER_FILE) || !first.has(Fact.KEY_PAIR)) {
                throw new CtlError(
                        "%s has no cluster.yml in %s; name the host of a member that is no witness. Release 0.4.0 has not recorded that file"
                                .formatted(host, configDir));
            }
            directory.recover(
                    file(first, Fact.CLUSTER_FILE),
                    file(first, Fact.PASSWORDS),
                    file(first, Fact.CA),
                    file(first, Fact.KEY_PAIR));
            ClusterSpec cluster = directory.read(false, warnings);
            Ssh ssh = new Ssh(connections, cluster, TIMEOUT);
            String backupConfig =
                    Fact.CONFIG.in(
                            ssh.call(host, new BackupRequest.InspectBackups(Optional.empty())));
            Optional.ofNullable(PgBackRestConfig.options(backupConfig).get(Repository.KEY_OPTION))
                    .filter(
                            _ ->
                                    cluster.section(BackupSection.class)
                                            .filter(it -> !it.decidesEncryption())
                                            .isPresent())
                    .ifPresent(key -> directory.record(BackupKey.FILE, key + "\n"));
            cluster.nodes().forEach(node -> fetchKeyPair(ssh, node, first, warnings));
            return cluster;
        } catch (StepFailure e) {
            throw new CtlError("Could not read the files of " + e.getMessage(), e);
        }
    }

    private void fetchKeyPair(
            Ssh ssh, ClusterNode node, HostFacts first, Consumer<String> warnings) {
        try {
            HostFacts own =
                    new HostFacts(node.host(), ssh.call(node.host(), new MemberRequest.Export()));
            if (!own.has(Fact.KEY_PAIR)) {
                throw new StepFailure(node.host() + ": it has none");
            }
            directory.record(SecretFiles.keyPairOf(node), file(own, Fact.KEY_PAIR));
            if (own.revisionNumber() > first.revisionNumber()) {
                warnings.accept(
                        "%s has a newer cluster.yml; delete this directory, and repeat the command with that host"
                                .formatted(node.host()));
            }
        } catch (StepFailure e) {
            warnings.accept(
                    "could not get the certificate of %s at %s; remove that member from cluster.yml until the CA is replaced"
                            .formatted(node.name(), e.getMessage()));
        }
    }

    private static String file(HostFacts host, Fact fact) {
        return host.get(fact) + "\n";
    }
}
