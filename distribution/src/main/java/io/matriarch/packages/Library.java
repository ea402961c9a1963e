package io.matriarch.packages;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A jar in the packages.
 *
 * @param license an SPDX expression
 * @param sha256 of the file in the packages, which is not compressed as the published jar is
 * @param paths where the packages have a copy, relative to the installation
 * @param shaded the other libraries that are inside this jar
 */
record Library(
        Artifact artifact,
        String license,
        String sha256,
        List<String> paths,
        List<Artifact> shaded) {
    private static final Pattern FILE_NAME =
            Pattern.compile("(.+?)-(\\d.*?)(?:-(sources|javadoc))?\\.jar");

    /**
     * Maven coordinates.
     *
     * @param classifier empty for the main jar
     */
    record Artifact(String group, String name, String version, String classifier) {
        /** The package URL, by which vulnerability scanners identify a library. */
        String purl() {
            String qualifier = classifier.isEmpty() ? "" : "?classifier=" + classifier;
            return "pkg:maven/" + group + "/" + name + "@" + version + qualifier;
        }
    }

    /**
     * Finds the jars of an installation, except that of the Java runtime, sorted by file name.
     *
     * @param table the file that has the group and the license of each jar
     * @throws IOException also if the table has no line for a jar
     */
    static List<Library> findAll(Path home, Path table) throws IOException {
        Map<String, List<Path>> copies = new TreeMap<>();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".jar") && !file.startsWith(home.resolve("runtime"))) {
                    // A jar in repo/ stays compressed, so it differs from its other copy.
                    String content = name + " " + sha256(file);
                    copies.computeIfAbsent(content, key -> new ArrayList<>()).add(file);
                }
            }
        }
        List<Library> libraries = new ArrayList<>();
        for (List<Path> jars : copies.values()) {
            libraries.add(describe(home, jars, table));
        }
        return libraries;
    }

    private static Library describe(Path home, List<Path> jars, Path table) throws IOException {
        Path jar = jars.get(0);
        String fileName = jar.getFileName().toString();
        Matcher parts = FILE_NAME.matcher(fileName);
        if (!parts.matches()) {
            throw new IOException("the file name \"" + fileName + "\" has no version");
        }
        String[] line = lineFor(fileName, table);
        String classifier = parts.group(3) == null ? "" : parts.group(3);
        Artifact artifact = new Artifact(line[1], parts.group(1), parts.group(2), classifier);
        return new Library(
                artifact,
                line[2],
                sha256(jar),
                jars.stream().map(copy -> home.relativize(copy).toString()).toList(),
                declaredIn(jar).stream()
                        .filter(other -> !other.name().equals(artifact.name()))
                        .toList());
    }

    private static String[] lineFor(String fileName, Path table) throws IOException {
        for (String line : Files.readAllLines(table)) {
            String[] columns = line.split(" ", 3);
            if (columns.length == 3 && fileName.startsWith(columns[0])) {
                return columns;
            }
        }
        throw new IOException(
                "\"" + table + "\" has no group and license for " + fileName + "; add a line");
    }

    /** Maven leaves a pom.properties in a jar, and shading keeps those of the included jars. */
    private static List<Artifact> declaredIn(Path jar) throws IOException {
        List<Artifact> artifacts = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("META-INF/maven/.+/pom\\.properties")) {
                    Properties pom = new Properties();
                    try (InputStream in = zip.getInputStream(entry)) {
                        pom.load(in);
                    }
                    artifacts.add(
                            new Artifact(
                                    pom.getProperty("groupId"),
                                    pom.getProperty("artifactId"),
                                    pom.getProperty("version"),
                                    ""));
                }
            }
        }
        artifacts.sort(Comparator.comparing(Artifact::purl));
        return artifacts;
    }

    private static String sha256(Path file) throws IOException {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
