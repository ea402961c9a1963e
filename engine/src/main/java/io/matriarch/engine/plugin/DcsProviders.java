package io.matriarch.engine.plugin;

import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.NearMiss;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsListener;
import io.matriarch.spi.DcsProvider;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plug-ins for consensus stores: those on the class path, and those in the folders of a
 * distribution, where each sub-folder of jars and each single jar has a class loader of its own.
 * Finding them touches no class of any store's client library; opening touches the chosen one's
 * only. Closing gives the class loaders up and must come after the last backend was closed.
 */
public final class DcsProviders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DcsProviders.class);

    private static final String SPI = Integer.toString(DcsProvider.SPI_VERSION);

    /** Ends the search where a broken service file is reported again and again. */
    private static final int MOST_IN_ONE_PLACE = 1000;

    /**
     * @param source where it came from, for messages
     */
    private record Found(
            DcsProvider provider, ContextLoader context, String source, Set<String> keys) {
        String name() {
            return context.call(provider::name);
        }

        Set<String> aliases() {
            return context.call(provider::aliases);
        }
    }

    private final Map<String, Found> byName = new TreeMap<>();
    private final Map<String, Found> byAlias = new TreeMap<>();

    /** What cannot be used, by the name of its folder or jar, and why: a sentence's end. */
    private final Map<String, String> broken = new TreeMap<>();

    private final List<PluginLoader> loaders = new ArrayList<>();

    private DcsProviders() {}

    /**
     * The product's own plug-ins in {@code dcs/} of a distribution, and those of others in its
     * {@code plugins/}.
     *
     * @param home where the distribution is; only the class path is searched if empty
     * @throws ConfigException if two plug-ins have one name, or a folder cannot be read
     */
    public static DcsProviders find(Optional<Path> home) {
        return find(
                DcsProviders.class.getClassLoader(),
                home.map(at -> List.of(at.resolve("dcs"), at.resolve("plugins")))
                        .orElse(List.of()));
    }

    /**
     * @param folders of plug-ins; one that does not exist holds none
     */
    static DcsProviders find(ClassLoader classPath, List<Path> folders) {
        DcsProviders providers = new DcsProviders();
        boolean complete = false;
        try {
            providers.load(classPath, "the class path", "class path");
            folders.stream()
                    .filter(Files::isDirectory)
                    .flatMap(folder -> PluginLoader.places(folder).stream())
                    .forEach(providers::load);
            complete = true;
            return providers;
        } finally {
            if (!complete) {
                providers.close();
            }
        }
    }

    private void load(Path place) {
        PluginLoader loader = PluginLoader.of(place);
        loaders.add(loader);
        String name = place.getFileName().toString().replaceFirst("\\.jar$", "");
        Optional<String> other = loader.builtFor().filter(spi -> !spi.equals(SPI));
        if (other.isPresent()) {
            unusable(
                    name,
                    place
                            + " was built for SPI "
                            + other.get()
                            + ", but this Matriarch provides SPI "
                            + SPI
                            + "; install a build of the plug-in for SPI "
                            + SPI);
        } else if (load(loader, place.toString(), name) == 0) {
            if (loader.contents().isEmpty()) {
                LOG.warn(
                        "directory {} contains no DCS plug-in; remove it, or copy the plug-in's"
                                + " jars into it",
                        place);
            } else {
                unusable(name, loader.contents().withoutPlugIn());
            }
        }
    }

    private void unusable(String name, String why) {
        // Whoever asks for it is told; for everybody else it does not matter.
        LOG.info("skipped an unusable DCS plug-in: {}", why);
        broken.put(name, why);
    }

    /** How many plug-ins are there, broken ones included. */
    private int load(ClassLoader loader, String source, String name) {
        ContextLoader context = new ContextLoader(loader);
        return context.call(
                () -> {
                    Iterator<DcsProvider> found =
                            ServiceLoader.load(DcsProvider.class, loader).iterator();
                    int count = 0;
                    while (count < MOST_IN_ONE_PLACE && add(found, context, source, name)) {
                        count++;
                    }
                    return count;
                });
    }

    /**
     * Takes the next plug-in. One that cannot be loaded is left out: only the one that is asked for
     * must work.
     */
    private boolean add(
            Iterator<DcsProvider> next, ContextLoader context, String source, String name) {
        try {
            if (!next.hasNext()) {
                return false;
            }
            DcsProvider provider = next.next();
            Found found = new Found(provider, context, source, provider.sectionKeys());
            register(byName, found.name(), found);
            found.aliases().forEach(alias -> register(byAlias, alias, found));
        } catch (ServiceConfigurationError | LinkageError e) {
            unusable(
                    name,
                    source
                            + " cannot be loaded ("
                            + LoadFailure.describe(e)
                            + ")"
                            + advice(context.loader(), e));
        }
        return true;
    }

    private static String advice(ClassLoader loader, Throwable failure) {
        return loader instanceof PluginLoader own
                ? own.contents().advice(failure)
                : "; install all jars of the plug-in";
    }

    private void register(Map<String, Found> table, String name, Found found) {
        Found other = Optional.ofNullable(byName.get(name)).orElse(byAlias.get(name));
        if (other != null && other != found) {
            throw new ConfigException(
                    "two DCS plug-ins are named '"
                            + name
                            + "': one in "
                            + other.source
                            + " and one in "
                            + found.source
                            + "; remove one of them");
        }
        table.put(name, found);
    }

    /** Every word that selects a plug-in, aliases too, and what is wrong with the others. */
    public PlugIns plugIns() {
        return new PlugIns(
                names().stream()
                        .collect(Collectors.toMap(name -> name, name -> chosen(name).keys())),
                broken);
    }

    private Set<String> names() {
        Set<String> names = new TreeSet<>(byName.keySet());
        names.addAll(byAlias.keySet());
        return names;
    }

    /**
     * Opens the plug-in that the name of the configuration's section selects. An alias is told once
     * in the log.
     *
     * @param listener called with this class's loader as context loader
     * @throws ConfigException if there is no such plug-in, or if it cannot be loaded
     * @throws io.matriarch.spi.DcsException.Misconfigured if a setting of its section is unusable
     */
    public Dcs open(DcsConfig config, DcsListener listener) {
        String wanted = config.section().name();
        DcsProvider chosen = provider(wanted);
        if (!byName.containsKey(wanted)) {
            LOG.warn(
                    "section {} is an alias of the DCS plug-in {}; rename the section to {} to"
                            + " remove this warning",
                    wanted,
                    chosen.name(),
                    chosen.name());
        }
        remark(wanted).ifPresent(LOG::warn);
        return chosen.open(config, listener);
    }

    /**
     * The plug-in that a section's name selects, each call of which runs with the plug-in's loader
     * as context loader.
     *
     * @throws ConfigException if there is no such plug-in, or if it cannot be used
     */
    public DcsProvider provider(String section) {
        Found found = chosen(section);
        return new PluginProvider(found.provider, found.context, found.source);
    }

    /**
     * The administration of embedded Raft, which is not part of the SPI.
     *
     * @throws ConfigException if the section configures another DCS
     */
    public RaftAdministration raft(Section section) {
        Found found = chosen(section.name());
        return RaftAdministration.of(found.provider, found.context, section);
    }

    /**
     * The class that the plug-in named for this section, for those who report its version.
     *
     * @throws ConfigException as {@link #provider}
     */
    public Class<?> providerClass(String section) {
        return chosen(section).provider.getClass();
    }

    /**
     * What is to be corrected in the plug-in that a section's name selects, although it works.
     *
     * @throws ConfigException as {@link #provider}
     */
    public Optional<String> remark(String section) {
        Found found = chosen(section);
        return found.context.loader() instanceof PluginLoader own && own.builtFor().isEmpty()
                ? Optional.of(
                        "the DCS plug-in '"
                                + section
                                + "' does not declare which SPI version it was built for, so its"
                                + " compatibility cannot be checked; add the line '"
                                + PluginLoader.BUILT_FOR
                                + ": "
                                + SPI
                                + "' to META-INF/MANIFEST.MF of its jar in "
                                + found.source)
                : Optional.empty();
    }

    /**
     * Looks for what the plug-in that a section's name selects would miss while it runs. Loads its
     * classes and those that they use, which takes a moment.
     *
     * @throws ConfigException as {@link #provider}, and if a class is missing
     */
    public void mustBeComplete(String section) {
        Found found = chosen(section);
        if (found.context.loader() instanceof PluginLoader own) {
            own.contents()
                    .missing(found.provider.getClass())
                    .ifPresent(
                            why -> {
                                throw new ConfigException(
                                        "the DCS plug-in '" + section + "' cannot be used: " + why);
                            });
        }
    }

    private Found chosen(String wanted) {
        Found found = Optional.ofNullable(byName.get(wanted)).orElse(byAlias.get(wanted));
        if (found == null && broken.containsKey(wanted)) {
            throw new ConfigException(
                    "the DCS plug-in '" + wanted + "' cannot be used: " + broken.get(wanted));
        }
        if (found == null) {
            String list = names().isEmpty() ? "none" : String.join(", ", names());
            String meant =
                    NearMiss.nearest(wanted, names())
                            .map(name -> "; did you mean " + name + "?")
                            .orElse("");
            String unusable =
                    broken.isEmpty()
                            ? ""
                            : "; cannot be used: " + String.join(", ", broken.values());
            throw new ConfigException(
                    "no DCS plug-in named '" + wanted + "'; found: " + list + unusable + meant);
        }
        return found;
    }

    /**
     * Gives up all plug-ins but the one that a section's name selects: for each of their jars Java
     * keeps a table of what is in it. Their names are still known.
     *
     * @throws ConfigException as {@link #provider}
     */
    public void keepOnly(String section) {
        ClassLoader kept = chosen(section).context.loader();
        loaders.stream().filter(loader -> loader != kept).forEach(DcsProviders::close);
        loaders.removeIf(loader -> loader != kept);
    }

    /** Loads all classes in the main jar of each open plug-in, for the CDS archive. */
    public void loadAhead() {
        byName.values().stream()
                .map(found -> found.provider.getClass())
                .filter(plugIn -> loaders.contains(plugIn.getClassLoader()))
                .forEach(plugIn -> ClassList.loadJarOf(plugIn, plugIn.getClassLoader()));
    }

    @Override
    public void close() {
        loaders.forEach(DcsProviders::close);
    }

    private static void close(PluginLoader loader) {
        try {
            loader.close();
        } catch (IOException e) {
            LOG.warn("could not close the jars of a DCS plug-in: {}", e.getMessage());
        }
    }
}
