package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files with keys and passwords in a cluster's directory. Git and most copies do not keep their
 * modes.
 */
public record SecretFiles(Path directory) {
    private static final Pattern AT_TOP =
            Pattern.compile(
                    "(cluster|matriarchctl|applied-bootstrap|dynamic-config)\\.yml|matriarchctl\\.pem|.+\\.(key|pgpass)");
    private static final Set<PosixFilePermission> OWNER =
            PosixFilePermissions.fromString("rwx------");

    /** Takes all permissions from the group and from others, and reports what it has changed. */
    public void protect(ClusterSpec cluster, Consumer<String> output, Consumer<String> warnings) {
        List<String> changed = new ArrayList<>();
        for (Path file : find(cluster)) {
            try {
                Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
                if (mode.retainAll(OWNER)) {
                    Files.setPosixFilePermissions(file, mode);
                    changed.add(directory.relativize(file).toString());
                }
            } catch (IOException e) {
                // A read-only mount or another owner must not prevent a repair of the cluster.
                warnings.accept(
                        "could not restrict \"%s\" to its owner: %s; it has a key or a password"
                                .formatted(file, FileErrors.reason(e)));
            }
        }
        if (!changed.isEmpty()) {
            output.accept(
                    "Restricted these files to their owner, because they have keys or passwords: "
                            + String.join(", ", changed));
        }
    }

    private List<Path> find(ClusterSpec cluster) {
        List<Path> files = new ArrayList<>(list(directory));
        files.removeIf(file -> !AT_TOP.matcher(file.getFileName().toString()).matches());
        files.addAll(list(directory.resolve("backup-tls")));
        for (ClusterNode node : cluster.nodes()) {
            files.add(directory.resolve(ClusterFiles.path(node, ClusterConfigs.MEMBER_PEM)));
            files.add(directory.resolve(ClusterFiles.path(node, ClusterDirectory.MEMBER_CONFIG)));
        }
        return files.stream().filter(Files::isRegularFile).sorted().toList();
    }

    private static List<Path> list(Path parent) {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.toList();
        } catch (IOException e) {
            throw new CtlError(
                    "Could not list \"%s\": %s".formatted(parent, FileErrors.reason(e)), e);
        }
    }
}
