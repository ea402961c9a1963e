package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The subdirectory {@code secrets} of a cluster's directory. With {@code cluster.yml}, it is all
 * that a run needs; the other files are made from the two, and git ignores them too.
 */
public record SecretFiles(Path directory) {
    public static final String PREFIX = "secrets/";
    static final String CA_KEY = PREFIX + "ca.key";
    static final String CA_BUNDLE = PREFIX + ClusterConfigs.CA_CERTIFICATE;
    static final String CTL_PEM = PREFIX + ClusterConfigs.CTL_PEM;
    static final String BACKUP_TLS = PREFIX + "backup-tls/";
    static final String MEMBERS = PREFIX + "members/";

    static final String GITIGNORE = ".gitignore";

    /**
     * Everything else is ignored, because an editor's copy of a secret has a name that no list has.
     */
    static final String IGNORED =
            """
            # Most files here have keys or passwords. To commit another file, add a line for it.
            /*
            !/cluster.yml
            !/.gitignore
            !/README*
            !/.github/
            !/.gitlab-ci.yml
            """;

    /** The secrets that are not made from others, as they are named outside the subdirectory. */
    private static final Pattern MOVED =
            Pattern.compile("ca-next\\.key|backup-encryption\\.key|.+\\.pgpass");

    private static final Pattern GENERATED =
            Pattern.compile(
                    "(matriarchctl|applied-bootstrap|dynamic-config)\\.yml|matriarchctl\\.pem");
    private static final Set<PosixFilePermission> OWNER =
            PosixFilePermissions.fromString("rwx------");

    public static String keyPairOf(ClusterNode node) {
        return MEMBERS + node.name() + ".pem";
    }

    /** Where releases up to 0.4.0 have kept this secret. */
    private Path outside(String name) {
        return directory.resolve(
                name.replaceFirst("^" + MEMBERS + "(.*)\\.pem$", "$1/" + ClusterConfigs.MEMBER_PEM)
                        .replaceFirst("^" + PREFIX, ""));
    }

    /**
     * The path of a file of the cluster's directory. A dry run reads a secret that was not moved
     * yet.
     */
    Path find(String name) {
        Path file = directory.resolve(name);
        return Files.notExists(file) && Files.isRegularFile(outside(name)) ? outside(name) : file;
    }

    /**
     * Moves each secret into the subdirectory, and restricts it to its owner. After an
     * interruption, the next call completes that.
     */
    public void protect(ClusterSpec cluster, Consumer<String> output, Consumer<String> warnings) {
        try {
            boolean earlierLayout = Files.isRegularFile(outside(CA_KEY));
            ignore(earlierLayout);
            collect(cluster);
            Path source = directory.resolve(ClusterSpecFile.NAME);
            if (earlierLayout) {
                extract(source);
                move(CA_KEY);
                output.accept(
                        "Moved the keys and passwords to %s. Git ignores it, so keep a copy of it elsewhere."
                                .formatted(directory.resolve(PREFIX)));
            }
            boolean written = warnOfWrittenSecrets(warnings);
            restrict(
                    Stream.concat(all(cluster), Stream.of(source).filter(_ -> written)),
                    output,
                    warnings);
        } catch (IOException e) {
            throw new CtlError(
                    "Could not move the secrets to \"%s\": %s"
                            .formatted(directory.resolve(PREFIX), ErrorText.of(e)),
                    e);
        }
    }

    /** Returns whether {@code cluster.yml} itself has a secret. Changes nothing. */
    public boolean warnOfWrittenSecrets(Consumer<String> warnings) {
        List<String> written = extraction(directory.resolve(ClusterSpecFile.NAME)).paths();
        if (!written.isEmpty()) {
            warnings.accept(
                    "cluster.yml has a secret in %s; before you commit that file, move the value to %s, and write secret(NAME) instead"
                            .formatted(String.join(", ", written), Passwords.FILE));
        }
        return !written.isEmpty();
    }

    private void ignore(boolean earlierLayout) throws IOException {
        Path file = directory.resolve(GITIGNORE);
        String text = Files.exists(file) ? EncodedText.readLimited(file) : "";
        if (text.isEmpty() || earlierLayout && !text.contains(IGNORED)) {
            PrivateFiles.write(
                    directory,
                    Map.of(GITIGNORE, (text.stripTrailing() + "\n" + IGNORED).stripLeading()));
        }
    }

    private void collect(ClusterSpec cluster) throws IOException {
        // These are needed outside too.
        for (String name :
                Stream.concat(
                                Stream.of(CA_BUNDLE, CTL_PEM),
                                cluster.nodes().stream().map(SecretFiles::keyPairOf))
                        .toList()) {
            if (!find(name).equals(directory.resolve(name))) {
                PrivateFiles.write(directory, Map.of(name, EncodedText.readLimited(find(name))));
            }
        }
        for (Path file : list(outside(BACKUP_TLS))) {
            move(BACKUP_TLS + file.getFileName());
        }
        Files.deleteIfExists(outside(BACKUP_TLS));
        for (Path file : list(directory)) {
            String name = PREFIX + file.getFileName();
            if (MOVED.matcher(file.getFileName().toString()).matches()
                    && Files.isRegularFile(file)
                    && !isOwnLink(name)) {
                move(name);
            }
        }
        createLinks();
    }

    private boolean isOwnLink(String name) throws IOException {
        return Files.isSymbolicLink(outside(name))
                && Files.readSymbolicLink(outside(name)).equals(Path.of(name));
    }

    private void move(String name) throws IOException {
        Path target = directory.resolve(name);
        if (Files.notExists(target)) {
            PrivateFiles.write(directory, Map.of(name, EncodedText.readLimited(outside(name))));
        } else if (!EncodedText.readLimited(target)
                .equals(EncodedText.readLimited(outside(name)))) {
            throw new CtlError(
                    "\"%s\" differs from \"%s\"; delete the one that is out of date"
                            .formatted(outside(name), target));
        }
        Files.delete(outside(name));
    }

    /**
     * Connection strings and the operator's scripts name these files beside {@code cluster.yml}.
     */
    void createLinks() throws IOException {
        for (Path file : list(directory.resolve(PREFIX))) {
            String name = PREFIX + file.getFileName();
            if ((name.endsWith(".pgpass") || name.equals(BackupKey.FILE))
                    && Files.notExists(outside(name), LinkOption.NOFOLLOW_LINKS)) {
                Files.createSymbolicLink(outside(name), Path.of(name));
            }
        }
    }

    private SecretExtraction extraction(Path source) {
        return new SecretExtraction(ConfigLoader.text(source), Passwords.read(directory, _ -> {}));
    }

    /**
     * If the new text would mean anything else, the file stays, and gets the warning about its
     * secrets.
     */
    private void extract(Path source) throws IOException {
        SecretExtraction secrets = extraction(source);
        if (secrets.paths().isEmpty()) {
            return;
        }
        Path next = directory.resolve(".cluster.yml.new");
        PrivateFiles.write(
                directory,
                Map.of(
                        Passwords.FILE,
                        secrets.passwords().text(),
                        next.getFileName().toString(),
                        secrets.text()));
        try {
            if (ClusterSpecFile.values(next).equals(ClusterSpecFile.values(source))) {
                PrivateFiles.write(directory, Map.of(ClusterSpecFile.NAME, secrets.text()));
            }
        } finally {
            Files.delete(next);
        }
    }

    /** Most copies do not keep the modes. */
    private void restrict(Stream<Path> files, Consumer<String> output, Consumer<String> warnings) {
        List<String> changed = new ArrayList<>();
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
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

    private Stream<Path> all(ClusterSpec cluster) throws IOException {
        List<Path> files = new ArrayList<>(list(directory));
        files.removeIf(file -> !GENERATED.matcher(file.getFileName().toString()).matches());
        for (String subdirectory : List.of(PREFIX, MEMBERS, BACKUP_TLS)) {
            files.addAll(list(directory.resolve(subdirectory)));
        }
        files.remove(directory.resolve(CA_BUNDLE));
        for (ClusterNode node : cluster.nodes()) {
            files.add(directory.resolve(ClusterFiles.path(node, ClusterConfigs.MEMBER_PEM)));
            files.add(directory.resolve(ClusterFiles.path(node, ClusterDirectory.MEMBER_CONFIG)));
        }
        return files.stream();
    }

    static List<Path> list(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.toList();
        }
    }
}
