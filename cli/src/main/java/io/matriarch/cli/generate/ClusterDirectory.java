package io.matriarch.cli.generate;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The operator's directory of a generated cluster: the CA, {@code cluster.yml}, the files of
 * matriarchctl, and a subdirectory for each node. After an interruption, the same call can be
 * repeated.
 */
public final class ClusterDirectory {
    /** The operator's configuration file. */
    public static final String CTL_CONFIG = "matriarchctl.yml";

    /** The configuration file in a node's subdirectory. */
    public static final String MEMBER_CONFIG = "matriarch.yml";

    static final String INSTALLER = "install.sh";

    private final Path directory;
    private final SecretFiles secrets;
    private final ClusterRenderer renderer;
    private final Instant now;
    private final Instant expiry;

    /**
     * @param validity of the certificates that this object issues
     */
    public ClusterDirectory(Path directory, Instant now, Duration validity) {
        this.directory = directory.toAbsolutePath().normalize();
        this.secrets = new SecretFiles(this.directory);
        this.now = now;
        this.expiry = now.plus(validity).truncatedTo(ChronoUnit.SECONDS);
        this.renderer = new ClusterRenderer(secrets, now, expiry);
    }

    public Path path() {
        return directory;
    }

    /**
     * Whether this configuration file of matriarchctl is in the directory of a generated cluster.
     */
    public static boolean isGenerated(Path ctlConfig) {
        return ctlConfig.endsWith(CTL_CONFIG)
                && Files.exists(ctlConfig.resolveSibling(ClusterSpecFile.NAME));
    }

    /** When the new certificates expire. */
    public Instant expiry() {
        return expiry;
    }

    /** Creates the directory, which must not exist. */
    public void create(ClusterSpec cluster) {
        checkAbsent();
        try {
            Map<String, String> files =
                    renderer.render(
                                    cluster,
                                    CaFiles.create(cluster.name(), now),
                                    Renewal.CERTIFICATES)
                            .changed();
            SecretExtraction source =
                    new SecretExtraction(ClusterSpecFile.text(cluster), new Passwords(Map.of()));
            files.put(ClusterSpecFile.NAME, source.text());
            files.put(Passwords.FILE, source.passwords().text());
            files.put(Revision.FILE, Revision.FIRST.text());
            create(files);
        } catch (IOException | GeneralSecurityException e) {
            throw failure("create the cluster's files", e);
        }
    }

    private void checkAbsent() {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new CtlError(
                    "\"%s\" already exists; choose another --output, or edit its cluster.yml and run \"matriarchctl apply\""
                            .formatted(directory));
        }
    }

    private void create(Map<String, String> files) throws IOException {
        Map<String, String> all = new LinkedHashMap<>(files);
        all.put(SecretFiles.GITIGNORE, SecretFiles.IGNORED);
        PrivateFiles.create(directory, all);
        secrets.createLinks();
    }

    /**
     * Creates the directory, which must not exist, from what a member's host has.
     *
     * @param keyPair of that member, which serves as that of matriarchctl
     */
    public void recover(String source, String passwords, String ca, String keyPair) {
        checkAbsent();
        try {
            create(
                    Map.of(
                            ClusterSpecFile.NAME,
                            source,
                            Passwords.FILE,
                            passwords,
                            SecretFiles.CA_BUNDLE,
                            ca,
                            SecretFiles.CTL_PEM,
                            keyPair));
        } catch (IOException e) {
            throw failure("create the cluster's files", e);
        }
    }

    /** The text of {@code cluster.yml}. */
    public String source() {
        return ConfigLoader.text(directory.resolve(ClusterSpecFile.NAME));
    }

    public Passwords passwords() {
        return Passwords.read(directory, _ -> {});
    }

    /** A configuration of matriarchctl that needs no generated file, which a new checkout lacks. */
    public String ctlConfig(ClusterSpec cluster) {
        return ClusterConfigs.text(
                new ClusterConfigs(cluster)
                        .ofCtl(
                                secrets.find(SecretFiles.CA_BUNDLE).toString(),
                                secrets.find(SecretFiles.CTL_PEM).toString()));
    }

    /**
     * Reads and checks {@code cluster.yml}.
     *
     * @param strict whether a wrong setting or an unknown key is an error, and not a warning
     */
    public ClusterSpec read(boolean strict, Consumer<String> warnings) {
        Path file = directory.resolve(ClusterSpecFile.NAME);
        if (!Files.exists(file)) {
            throw new CtlError(
                    "Could not read \"%s\": it does not exist or is not accessible; name the directory that \"generate cluster\" has created"
                            .formatted(file));
        }
        Set<Problem.Grade> refused =
                strict ? Set.of(Problem.Grade.ERROR, Problem.Grade.UNKNOWN) : Set.of();
        return BackupKey.load(ClusterSpecFile.read(file, refused, warnings), this);
    }

    /**
     * Computes the directory's files, and writes nothing. A certificate that still fits is kept.
     */
    public ClusterFiles render(ClusterSpec cluster, Renewal renewal) {
        try {
            return renderer.render(
                    cluster, renderer.readCa(cluster).after(renewal, cluster.name(), now), renewal);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw failure("read the files", e);
        }
    }

    /** Writes the changed files, and deletes the generated files of removed nodes. */
    public void update(ClusterFiles files) {
        write(files.changed());
        try (Stream<Path> entries = Files.list(directory)) {
            if (files.caStep() != Renewal.ADD_CA) {
                Files.deleteIfExists(directory.resolve(CaFiles.NEXT_KEY));
            }
            for (Path entry : entries.toList()) {
                if (!files.contents().containsKey(entry.getFileName() + "/" + MEMBER_CONFIG)) {
                    deleteIfOfNode(entry);
                }
            }
            for (Path keyPair : SecretFiles.list(directory.resolve(SecretFiles.MEMBERS))) {
                if (!files.contents().containsKey(SecretFiles.MEMBERS + keyPair.getFileName())) {
                    Files.delete(keyPair);
                }
            }
        } catch (IOException e) {
            throw failure("delete the files that are no longer used", e);
        }
    }

    /** Empty in a directory of an earlier release. */
    public Optional<Revision> revision() {
        Path file = directory.resolve(Revision.FILE);
        try {
            return Files.exists(file)
                    ? Optional.of(
                            Revision.parse(EncodedText.readLimited(file))
                                    .orElseThrow(
                                            () ->
                                                    new IOException(
                                                            "it is damaged; delete it if this is the newest copy of the directory")))
                    : Optional.empty();
        } catch (IOException e) {
            throw failure("read " + Revision.FILE, e);
        }
    }

    /** Writes a result of {@code apply}, which does not follow from {@code cluster.yml} alone. */
    public void record(String name, String text) {
        write(Map.of(name, text));
    }

    /** The text that {@link #record} has written, if the file exists. */
    public Optional<String> recorded(String name) {
        Path file = secrets.find(name);
        try {
            return Files.exists(file)
                    ? Optional.of(EncodedText.readLimited(file))
                    : Optional.empty();
        } catch (IOException e) {
            throw failure("read " + name, e);
        }
    }

    /** Keeps a copy that the operator has made, and a directory with other files. */
    private static void deleteIfOfNode(Path entry) throws IOException {
        String[] names = entry.toFile().list();
        if (names != null
                && Set.of(names).equals(Set.copyOf(ClusterFiles.OF_NODE))
                && ConfigFile.of(EncodedText.readLimited(entry.resolve(MEMBER_CONFIG)))
                        .get("name")
                        .equals(entry.getFileName().toString())) {
            PrivateFiles.deleteTree(entry);
        }
    }

    /**
     * Creates the node's subdirectory, and adds its address to the other configuration files.
     *
     * @return the files that were kept as they are, because they do not match {@code cluster.yml}
     */
    public List<String> add(ClusterSpec cluster, ClusterNode node) {
        ClusterFiles before = render(cluster, Renewal.NONE);
        ClusterFiles after = render(cluster.with(node), Renewal.NONE);
        if (after.differs(ClusterFiles.path(node, MEMBER_CONFIG))) {
            throw new CtlError(
                    "\"%s\" already has other files; move it away"
                            .formatted(directory.resolve(node.name())));
        }
        // First, so that no address list changes if the subdirectory cannot be written.
        Map<String, String> files = new LinkedHashMap<>();
        ClusterFiles.OF_NODE.forEach(
                name -> files.put(ClusterFiles.path(node, name), after.of(node, name)));
        List<String> kept = outdated(before).stream().filter(after::differs).toList();
        after.changed()
                .forEach(
                        (name, text) -> {
                            if (name.endsWith(".yml")
                                    ? !kept.contains(name)
                                    : !after.current().containsKey(name)) {
                                files.put(name, text);
                            }
                        });
        // Last, so that the node counts as added only when all its files exist.
        files.put(
                ClusterSpecFile.NAME,
                ClusterSpecFile.textWith(directory.resolve(ClusterSpecFile.NAME), node));
        write(files);
        return kept;
    }

    /**
     * Replaces all keys and certificates except the CA's, and writes missing files again.
     *
     * @return the files that do not match {@code cluster.yml}
     */
    public List<String> renew(ClusterSpec cluster) {
        ClusterFiles renewed = render(cluster, Renewal.CERTIFICATES);
        Map<String, String> files = renewed.changed();
        files.keySet()
                .removeIf(name -> !name.endsWith(".pem") && renewed.current().containsKey(name));
        write(files);
        return outdated(renewed);
    }

    private static List<String> outdated(ClusterFiles files) {
        return files.contents().keySet().stream()
                .filter(name -> name.endsWith(".yml") && files.differs(name))
                .toList();
    }

    private void write(Map<String, String> files) {
        try {
            PrivateFiles.write(directory, files);
            secrets.createLinks();
        } catch (IOException e) {
            throw failure("write the files", e);
        }
    }

    private CtlError failure(String action, Exception cause) {
        return new CtlError(
                "Could not %s in \"%s\": %s".formatted(action, directory, ErrorText.of(cause)),
                cause);
    }

    /** The CA's certificate, if the file is the {@code matriarchctl.yml} of such a directory. */
    public static Optional<Path> caBeside(Path ctlConfig) {
        boolean generated =
                ctlConfig.endsWith(CTL_CONFIG)
                        && Files.exists(ctlConfig.resolveSibling(ClusterSpecFile.NAME));
        return generated
                ? Optional.of(ctlConfig.resolveSibling(ClusterConfigs.CA_CERTIFICATE))
                : Optional.empty();
    }
}
