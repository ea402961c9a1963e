package io.matriarch.engine.plugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.jar.JarFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the classes of a plug-in ahead of their use, so that Java adds them to a CDS archive. */
final class ClassList {
    private static final Logger LOG = LoggerFactory.getLogger(ClassList.class);

    /** More are a jar with libraries in it, few of which are ever used. */
    private static final int MOST_OF_ONE_JAR = 2000;

    private ClassList() {}

    /** All classes of the jar that this one came from. */
    static void loadJarOf(Class<?> one, ClassLoader loader) {
        Path jar;
        try {
            jar = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(
                    "could not locate the jar of class " + one.getName(), e);
        }
        try (JarFile file = new JarFile(jar.toFile())) {
            List<String> names =
                    file.stream()
                            .map(entry -> entry.getName())
                            .filter(name -> name.endsWith(".class") && !name.contains("-"))
                            .map(name -> name.substring(0, name.length() - 6).replace('/', '.'))
                            .toList();
            if (names.size() <= MOST_OF_ONE_JAR) {
                load(names, loader);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("could not read jar " + jar, e);
        }
    }

    private static void load(Collection<String> names, ClassLoader loader) {
        int missing = 0;
        for (String name : names) {
            try {
                // Java keeps only classes that are linked, and to ask for constructors links one.
                Class.forName(name, false, loader).getDeclaredConstructors();
            } catch (ClassNotFoundException | LinkageError e) {
                missing++;
                LOG.debug("could not preload class {}: {}", name, e.toString());
            }
        }
        LOG.debug("preloaded {} classes, {} missing", names.size() - missing, missing);
    }
}
