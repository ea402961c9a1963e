package io.matriarch.engine.config.load;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.LogConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.AccessRules;
import io.matriarch.engine.config.dynamic.CommandOptions;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.DynamicCheck;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.schema.ConfigValidator;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.IpLiteral;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Problem.Grade;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Tags;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a member's configuration after its files and the environment have been merged. Startup and
 * validation run the same pass, and differ only in what they report. Use an instance once.
 */
final class LocalDocument {
    private static final String RESERVED = "__patroni_strict_sync_replica_placeholder__";

    private final ConfigSources sources;
    private final ConfigSection top;
    private final DcsSection stores;
    private final List<ConfigException> refusals = new ArrayList<>();

    LocalDocument(ConfigSources sources, PlugIns plugIns) {
        this.sources = sources;
        this.top = ConfigSection.local(OldShapes.renewed(sources.values()), sources.places());
        this.stores = new DcsSection(top, plugIns);
        sources.warnings().forEach(top::warn);
    }

    /**
     * The configuration with which a member starts.
     *
     * @param strict makes an unknown key an error
     * @throws ConfigException for the first setting that prevents the start
     */
    ConfigLoader.Loaded load(boolean strict) {
        List<Problem> problems = ConfigValidator.validate(top, stores.keys());
        String unknown =
                problems.stream()
                        .filter(problem -> problem.grade() == Grade.UNKNOWN)
                        .map(Problem::toString)
                        .collect(Collectors.joining("; "));
        if (strict && !unknown.isEmpty()) {
            // If an unknown key was meant to be the DCS section, this error says more.
            stores.only();
            throw new ConfigException(unknown);
        }
        LocalConfig config = member().orElseThrow(() -> refusals.get(0));
        // A warning replaces the error for the same setting, because it says what is used instead.
        List<Problem> warnings = top.warnings();
        Stream<Problem> others = problems.stream().filter(problem -> !problem.isAmong(warnings));
        return new ConfigLoader.Loaded(
                config, Stream.concat(others, warnings.stream()).map(Problem::toString).toList());
    }

    /** All problems, for validation. */
    ConfigCheck check() {
        List<Problem> problems = new ArrayList<>(ConfigValidator.validate(top, stores.keys()));
        Optional<LocalConfig> config = member();
        for (Problem error : refusals.stream().map(Problem::of).toList()) {
            if (!error.isAmong(problems.stream().filter(Problem::isError).toList())) {
                problems.add(error);
            }
        }
        if (problems.stream().noneMatch(it -> it.isError() && it.path().startsWith("bootstrap"))) {
            DynamicCheck.of(top.section("bootstrap").section("dcs").values())
                    .logged()
                    .forEach(remark -> top.warn(Declarations.DYNAMIC + ": " + remark));
        }
        return new ConfigCheck(top.values(), sources.places(), problems, top.warnings(), config);
    }

    /** Reads every section, even after a refusal. Empty if there was one. */
    private Optional<LocalConfig> member() {
        String name = attempt(this::name);
        Optional<String> site = attempt(this::site);
        Scope scope = attempt(() -> scope(Optional.empty(), Optional.empty()));
        attempt(this::withoutCitus);
        warnAboutDynamicKeys();
        RestApiConfig restapi = attempt(() -> RestSections.ofMember(required("restapi", "listen")));
        CtlConfig ctl = attempt(() -> RestSections.ctl(top.section("ctl"), top.section("restapi")));
        Section dcs = attempt(stores::only);
        Optional<BootstrapConfig> bootstrap = attempt(() -> bootstrap(top.section("bootstrap")));
        PostgresConfig postgresql =
                attempt(() -> postgresql(required("postgresql", "listen and data_dir")));
        Tags tags = attempt(() -> TagRules.published(top.section("tags")));
        WatchdogConfig watchdog = attempt(() -> watchdog(top.section("watchdog")));
        Optional<PoolersConfig> poolers =
                attempt(() -> PoolersSection.read(top.section("poolers")));
        Optional<RestoreConfig> restore =
                attempt(() -> RestoreSection.read(top.section("restore")));
        LogConfig log = attempt(() -> LogSection.read(top.section("log")));
        if (!refusals.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new LocalConfig(
                        name,
                        scope,
                        Optional.of(restapi),
                        ctl,
                        dcs,
                        bootstrap,
                        Optional.of(postgresql),
                        tags,
                        watchdog,
                        log,
                        top.section("postgresql").values(),
                        poolers,
                        restore,
                        site,
                        Map.of()));
    }

    /** Returns null after a refusal, which it records. */
    private <T> T attempt(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (ConfigException e) {
            refusals.add(e);
            return null;
        }
    }

    /** The configuration of {@code matriarchctl}, whose arguments override the file. */
    LocalConfig ctl(Optional<String> cluster, Optional<Section> store, Optional<String> namespace) {
        Section dcs = store.orElseGet(stores::only);
        return new LocalConfig(
                top.text("name").orElse(""),
                scope(cluster, namespace),
                RestSections.ofCtl(top.section("restapi")),
                RestSections.ctl(top.section("ctl"), top.section("restapi")),
                dcs,
                Optional.empty(),
                Optional.empty(),
                Tags.NONE,
                WatchdogConfig.OFF,
                LogSection.read(top.section("log")),
                top.section("postgresql").values(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    private String name() {
        String name =
                top.text("name").orElseThrow(() -> top.missing("name", "the name of this member"));
        if (name.equals(RESERVED)) {
            throw new ConfigException(
                    "name", "Node 'name' can't be set to '" + RESERVED + "'; choose another one");
        }
        return name;
    }

    private Optional<String> site() {
        if (top.values().get("site") instanceof String text && text.isBlank()) {
            throw top.refused("site", " is empty; name the site of this member, or remove the key");
        }
        return top.text("site");
    }

    private Scope scope(Optional<String> cluster, Optional<String> namespace) {
        String scope =
                cluster.or(() -> top.text("scope"))
                        // Slashes alone would name the directory of all clusters.
                        .filter(text -> !text.replace("/", "").isBlank())
                        .orElseThrow(() -> top.missing("scope", "the name of the cluster"));
        return new Scope(namespace.orElseGet(() -> top.textOrDefault("namespace")), scope);
    }

    private ConfigSection withoutCitus() {
        if (!top.section("citus").values().isEmpty()) {
            throw top.refused(
                    "citus",
                    " is not supported: all Citus groups would share the same keys in the DCS; remove the section, or keep this cluster on Patroni");
        }
        return top;
    }

    private ConfigSection required(String key, String settings) {
        if (top.section(key).values().isEmpty()) {
            throw new ConfigException(
                    key,
                    "section %s is missing; add it, with at least %s (%s)"
                            .formatted(key, settings, sources.places().otherwise()));
        }
        return top.section(key);
    }

    private void warnAboutDynamicKeys() {
        for (String key : top.values().keySet()) {
            if (Declarations.at(key).isEmpty()
                    && Declarations.section(Declarations.DYNAMIC).containsKey(key)) {
                top.warnAbout(
                        key,
                        " belongs to the dynamic configuration and is ignored here; set it with edit-config (for a new cluster in bootstrap.dcs)");
            }
        }
    }

    private static PostgresConfig postgresql(ConfigSection section) {
        PostgresConfig config = PostgresSettings.withoutDynamic(section);
        ConfigChange.unwritable(Map.of("postgresql", section.values()))
                .forEach(name -> section.warn(ConfigChange.unwritable(name)));
        if (section.text("virtual_ip").filter(it -> IpLiteral.parse(it).isEmpty()).isPresent()) {
            throw section.refused("virtual_ip", " must be an IP address without a prefix length");
        }
        return config;
    }

    private static Optional<BootstrapConfig> bootstrap(ConfigSection section) {
        if (section.values().isEmpty()) {
            return Optional.empty();
        }
        if (section.has("users")) {
            section.warnAbout(
                    "users",
                    " is not supported and is ignored; create roles in bootstrap.post_bootstrap");
        }
        String method = section.textOrDefault("method");
        // As in Patroni, a method without a command is initdb.
        boolean custom = !method.equals("initdb") && section.section(method).has("command");
        return Optional.of(
                new BootstrapConfig(
                        section.section("dcs").values(),
                        custom ? method : "initdb",
                        custom ? section.section(method).values() : Map.of(),
                        CommandOptions.initdb(section.values().get("initdb")),
                        AccessRules.read(section, "pg_hba", section.message("pg_hba", "")),
                        section.text("post_bootstrap").or(() -> section.text("post_init"))));
    }

    private static WatchdogConfig watchdog(ConfigSection section) {
        String device = section.textOrDefault("device");
        if (!device.startsWith("/")) {
            throw section.wrong("device", "a path that begins with /");
        }
        return new WatchdogConfig(
                watchdogMode(section),
                device,
                (int) section.integer("safety_margin"),
                section.word("driver").equals("testing"));
    }

    /** As in Patroni, any unknown value turns the watchdog off. */
    private static Mode watchdogMode(ConfigSection section) {
        String mode = section.has("mode") ? section.values().get("mode").toString() : "";
        return switch (mode.trim().toLowerCase(Locale.ROOT)) {
            case "", "automatic", "auto" -> Mode.AUTOMATIC;
            case "required", "require" -> Mode.REQUIRED;
            case "disable", "disabled" -> Mode.OFF;
            default -> {
                if (Words.flag(mode).orElse(true)) {
                    String text =
                            "Watchdog mode %s not recognized, disabling watchdog; set watchdog.mode to automatic, required or off"
                                    .formatted(mode);
                    section.warn(new Problem(Grade.WARNING, section.pathOf("mode"), text, ""));
                }
                yield Mode.OFF;
            }
        };
    }
}
