package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import java.util.Map;
import java.util.Optional;

/**
 * The encryption key that {@code apply} generates for a new S3 repository. Its file is the default
 * of {@code backup.encryption_key}.
 */
public final class BackupKey {
    /** In the cluster's directory. */
    public static final String FILE = SecretFiles.PREFIX + "backup-encryption.key";

    private BackupKey() {}

    /** The cluster with a new random key, which its directory does not have yet. */
    public static ClusterSpec generate(ClusterSpec cluster) {
        return with(cluster, ClusterDefaults.newPassword());
    }

    /** The cluster with the key of its directory, unless {@code cluster.yml} has a choice. */
    static ClusterSpec load(ClusterSpec cluster, ClusterDirectory directory) {
        if (cluster.section(BackupSection.class).filter(it -> !it.decidesEncryption()).isEmpty()) {
            return cluster;
        }
        Optional<String> key = directory.recorded(FILE).map(String::strip);
        if (key.filter(it -> !it.matches("\\P{Cntrl}+")).isPresent()) {
            throw new CtlError(
                    "\"%s\" must have one line, the encryption key of the backups; restore it from your copy"
                            .formatted(new SecretFiles(directory.path()).find(FILE)));
        }
        return key.map(it -> with(cluster, it)).orElse(cluster);
    }

    /** The key's file, if the section uses it. */
    static Map<String, String> files(BackupSection section) {
        return section.repository()
                .key()
                .filter(any -> !section.decidesEncryption())
                .map(key -> Map.of(FILE, key + "\n"))
                .orElse(Map.of());
    }

    private static ClusterSpec with(ClusterSpec cluster, String key) {
        return cluster.with(
                cluster.sections().stream()
                        .map(it -> it instanceof BackupSection backup ? backup.withKey(key) : it)
                        .toList());
    }
}
