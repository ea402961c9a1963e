package io.matriarch.engine.plugin;

import io.matriarch.spi.DcsProvider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is in the jars of a plug-in, to tell its author what is missing there. Loads classes, and
 * runs none of their code.
 */
final class Contents {
    /** The file by which a plug-in is found. */
    static final String SERVICE = "META-INF/services/" + DcsProvider.class.getName();

    private static final Logger LOG = LoggerFactory.getLogger(Contents.class);
    private static final String CLASS = ".class";

    /** A name that somebody may have given to that file; what Maven leaves in a jar is no such. */
    private static final Pattern MEANT =
            Pattern.compile("(?i)(?!META-INF/maven/).*(io\\.matriarch|dcs.?provider)[^/]*");

    private final Path place;
    private final PluginLoader loader;
    private final List<Path> jars;

    /**
     * @param place the jar, or the folder that holds them
     */
    Contents(Path place, PluginLoader loader, List<Path> jars) {
        this.place = place;
        this.loader = loader;
        this.jars = jars;
    }

    boolean isEmpty() {
        return jars.isEmpty();
    }

    /** Why no plug-in is found here, and what to write. */
    String withoutPlugIn() {
        if (loader.findResource(SERVICE) != null) {
            return place
                    + " has a file "
                    + SERVICE
                    + " that names no class; add "
                    + line()
                    + " to it";
        }
        List<String> misnamed =
                entries(name -> !name.endsWith(CLASS) && MEANT.matcher(name).matches());
        return place
                + " has no file "
                + SERVICE
                + ", which is needed to find the plug-in; "
                + misnamed.stream()
                        .findFirst()
                        .map(name -> "rename " + name + " to this name; it must contain ")
                        .orElse("add this file to the jar; it must contain ")
                + line();
    }

    /** What to do about a service file whose class cannot be had. */
    String advice(Throwable failure) {
        String said = String.valueOf(failure.getMessage());
        List<String> able = providers();
        return able.isEmpty() || able.stream().anyMatch(said::contains)
                ? "; install all jars of the plug-in"
                : "; write " + line() + " into its file " + SERVICE;
    }

    private String line() {
        List<String> able = providers();
        return able.isEmpty()
                ? "the name of the class that implements DcsProvider"
                : "the line " + able.get(0);
    }

    /** The classes that may be named in the service file. */
    private List<String> providers() {
        List<String> able = new ArrayList<>();
        for (String name : entries(entry -> entry.endsWith(CLASS) && mayBeProvider(entry))) {
            try {
                Class<?> found = Class.forName(className(name), false, loader);
                if (DcsProvider.class.isAssignableFrom(found)
                        && !Modifier.isAbstract(found.getModifiers())) {
                    able.add(found.getName());
                }
            } catch (ClassNotFoundException | LinkageError e) {
                LOG.debug("could not load class {}: {}", name, e.toString());
            }
        }
        return able;
    }

    private boolean mayBeProvider(String entry) {
        return references(entry).contains(DcsProvider.class.getName());
    }

    /**
     * A class that the plug-in's own code uses and that is not there. Libraries are not looked
     * into: they name many a class that they can do without.
     *
     * @return a sentence; empty if all are there
     */
    Optional<String> missing(Class<?> provider) {
        String own = provider.getPackageName().replace('.', '/') + "/";
        for (String entry : entries(name -> name.startsWith(own) && name.endsWith(CLASS))) {
            for (String used : references(entry)) {
                try {
                    Class.forName(used, false, loader);
                } catch (ClassNotFoundException | LinkageError e) {
                    LOG.debug("could not load class {}", used, e);
                    return Optional.of(
                            "its class "
                                    + className(entry)
                                    + " needs "
                                    + absent(used, e)
                                    + ", which is in none of the jars of "
                                    + place
                                    + "; add the missing jar");
                }
            }
        }
        return Optional.empty();
    }

    /** Of a class that is there it may be a parent that is not. */
    private static String absent(String used, Throwable failure) {
        return failure instanceof NoClassDefFoundError && failure.getMessage() != null
                ? failure.getMessage().replace('/', '.')
                : used;
    }

    private static String className(String entry) {
        return entry.substring(0, entry.length() - CLASS.length()).replace('/', '.');
    }

    private Set<String> references(String entry) {
        try {
            URLConnection jar = loader.findResource(entry).openConnection();
            // Else it would be read as it was, should it have been replaced.
            jar.setUseCaches(false);
            try (InputStream code = jar.getInputStream()) {
                return ClassReferences.in(code);
            }
        } catch (IOException e) {
            LOG.debug("could not read {}: {}", entry, e.toString());
            return Set.of();
        }
    }

    private List<String> entries(Predicate<String> wanted) {
        List<String> names = new ArrayList<>();
        for (Path jar : jars) {
            try (JarFile file = new JarFile(jar.toFile())) {
                names.addAll(
                        file.stream()
                                .filter(entry -> !entry.isDirectory())
                                .map(ZipEntry::getName)
                                .filter(wanted)
                                .collect(Collectors.toList()));
            } catch (IOException e) {
                LOG.debug("could not read {}: {}", jar, e.toString());
            }
        }
        return names;
    }
}
