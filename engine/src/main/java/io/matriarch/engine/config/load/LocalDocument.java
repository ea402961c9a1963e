package io.matriarch.engine.config.load;

import io.matriarch.engine.config.BootstrapConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.WatchdogConfig;
import io.matriarch.engine.config.WatchdogConfig.Mode;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.AccessRules;
import io.matriarch.engine.config.dynamic.CommandOptions;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.PostgresSettings;
import io.matriarch.engine.config.dynamic.SettingsWithoutEffect;
import io.matriarch.engine.config.schema.ConfigSchema;
import io.matriarch.engine.config.schema.YamlSection;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.IpLiteral;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Tags;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A merged local document, read part by part. What is allowed and odd is remembered. */
final class LocalDocument {
    private static final String RESERVED = "__patroni_strict_sync_replica_placeholder__";

    private final ConfigSources sources;
    private final YamlSection top;
    private final DcsSection stores;
    private final List<String> warnings = new ArrayList<>();

    LocalDocument(ConfigSources sources, PlugIns plugIns) {
        this.sources = sources;
        this.top = new YamlSection("", OldShapes.renewed(sources.values()), sources.places());
        this.stores = new DcsSection(top, plugIns);
    }

    Map<String, Object> values() {
        return top.values();
    }

    /** What is not as it is declared. */
    List<Problem> problems() {
        return ConfigSchema.problems(top.values(), sources.places(), stores.keys());
    }

    void refuseUnknown(List<Problem> problems) {
        String unknown =
                problems.stream()
                        .filter(problem -> problem.grade() == Problem.Grade.UNKNOWN)
                        .map(Problem::toString)
                        .collect(Collectors.joining("; "));
        if (!unknown.isEmpty()) {
            // If one of them was meant to be the store's section, this tells more of it.
            stores.only();
            throw new ConfigException(unknown);
        }
    }

    /** Who reads a value says more of it: what is used instead. */
    List<String> told(List<Problem> problems) {
        List<String> remarks = remarks();
        List<String> told = new ArrayList<>();
        problems.stream()
                .filter(problem -> remarks.stream().noneMatch(problem::isTopicOf))
                .map(Problem::toString)
                .forEach(told::add);
        told.addAll(remarks);
        return told;
    }

    /** Values that are allowed each, and do not go together. */
    void judgeFirstConfiguration() {
        Map<String, Object> first = top.section("bootstrap").section("dcs").values();
        List<String> remarks = new ArrayList<>(ConfigChange.warnings(first));
        remarks.removeAll(SettingsWithoutEffect.sentences(first));
        remarks.removeAll(ConfigChange.unknownKeys(first));
        remarks.forEach(remark -> warnings.add(Declarations.DYNAMIC + ": " + remark));
    }

    private List<String> remarks() {
        List<String> remarks = new ArrayList<>(sources.warnings());
        remarks.addAll(SettingsWithoutEffect.sentences(top.values(), sources.places()));
        remarks.addAll(warnings);
        return remarks;
    }

    /** Those that say more than the problems do. */
    List<String> remarks(List<Problem> problems) {
        return remarks().stream()
                .filter(remark -> problems.stream().noneMatch(p -> p.isTopicOf(remark)))
                .toList();
    }

    /**
     * Reads all parts, each apart from the others.
     *
     * @param problems gets what was refused and is not among them
     * @return whether nothing was
     */
    boolean tryParts(List<Problem> problems) {
        boolean usable = true;
        for (Runnable part : parts()) {
            try {
                part.run();
            } catch (ConfigException e) {
                usable = false;
                String path = e.path();
                if (path.isEmpty() || problems.stream().noneMatch(p -> p.path().equals(path))) {
                    problems.add(new Problem(Problem.Grade.ERROR, path, e.getMessage(), ""));
                }
            }
        }
        return usable;
    }

    private List<Runnable> parts() {
        return List.of(
                this::name,
                this::site,
                () -> scope(Optional.empty(), Optional.empty()),
                this::refuseCitus,
                this::warnAboutDynamicKeys,
                this::restapi,
                () -> RestSections.ctl(top.section("ctl"), top.section("restapi")),
                stores::only,
                this::bootstrap,
                () -> postgresql(required("postgresql")),
                () -> TagRules.published(top.section("tags"), warnings),
                () -> watchdog(top.section("watchdog")),
                () -> PoolersSection.read(top.section("poolers")),
                () -> RestoreSection.read(top.section("restore")),
                () -> LogSection.read(top.section("log"), warnings));
    }

    /**
     * The configuration of a member.
     *
     * @throws ConfigException for the first thing that it cannot do without
     */
    LocalConfig member() {
        String name = name();
        Scope scope = scope(Optional.empty(), Optional.empty());
        refuseCitus();
        warnAboutDynamicKeys();
        RestApiConfig restapi = restapi();
        Section dcs = stores.only();
        PostgresConfig postgresql = postgresql(required("postgresql"));
        return new LocalConfig(
                name,
                scope,
                Optional.of(restapi),
                RestSections.ctl(top.section("ctl"), top.section("restapi")),
                dcs,
                bootstrap(),
                Optional.of(postgresql),
                TagRules.published(top.section("tags"), warnings),
                watchdog(top.section("watchdog")),
                LogSection.read(top.section("log"), warnings),
                top.section("postgresql").values(),
                PoolersSection.read(top.section("poolers")),
                RestoreSection.read(top.section("restore")),
                site(),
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

    private void refuseCitus() {
        if (!top.section("citus").values().isEmpty()) {
            throw top.refused(
                    "citus",
                    " is not supported: all Citus groups would share the same keys in the DCS; remove the section, or keep this cluster on Patroni");
        }
    }

    private RestApiConfig restapi() {
        YamlSection section = required("restapi");
        RestApiConfig restapi = RestSections.restapi(section);
        RestSections.checkClientVerification(section, restapi, warnings);
        if (restapi.password().filter(String::isEmpty).isPresent()) {
            warnings.add(
                    section.told(
                            "authentication",
                            ": the password is empty, so the user name alone gives access; set a password"));
        }
        if (restapi.connectAddress().isEveryAddress()) {
            warnings.add(
                    section.told(
                            "connect_address",
                            " is "
                                    + restapi.connectAddress()
                                    + ", which other members cannot connect to; set it to a host:port of this node"));
        }
        return restapi;
    }

    /** The configuration of the command-line tool, whose arguments win. */
    LocalConfig tool(
            Optional<String> cluster, Optional<Section> store, Optional<String> namespace) {
        Section dcs = store.orElseGet(stores::only);
        return new LocalConfig(
                top.text("name").orElse(""),
                scope(cluster, namespace),
                RestSections.ofTool(top.section("restapi")),
                RestSections.ctl(top.section("ctl"), top.section("restapi")),
                dcs,
                Optional.empty(),
                Optional.empty(),
                Tags.NONE,
                WatchdogConfig.OFF,
                LogSection.read(top.section("log"), new ArrayList<>()),
                top.section("postgresql").values(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    private Scope scope(Optional<String> cluster, Optional<String> namespace) {
        String scope =
                cluster.or(() -> top.text("scope"))
                        // Slashes alone would name the folder of all clusters.
                        .filter(text -> !text.replace("/", "").isBlank())
                        .orElseThrow(() -> top.missing("scope", "the name of the cluster"));
        return new Scope(
                namespace.or(() -> top.text("namespace")).orElse(top.usual("namespace")), scope);
    }

    private YamlSection required(String key) {
        YamlSection section = top.section(key);
        if (section.values().isEmpty()) {
            throw new ConfigException(
                    key,
                    "section "
                            + key
                            + " is missing; add it, with at least "
                            + (key.equals("restapi") ? "listen" : "listen and data_dir")
                            + (" (" + sources.places().otherwise() + ")"));
        }
        return section;
    }

    private void warnAboutDynamicKeys() {
        top.values().keySet().stream()
                .filter(ConfigSchema.dynamicKeys()::contains)
                .filter(key -> !key.equals("postgresql"))
                .forEach(
                        key ->
                                warnings.add(
                                        top.told(
                                                key,
                                                " belongs to the dynamic configuration and is"
                                                        + " ignored here; set it with edit-config"
                                                        + " (for a new cluster in"
                                                        + " bootstrap.dcs)")));
    }

    private PostgresConfig postgresql(YamlSection section) {
        PostgresSettings.Effective effective =
                PostgresSettings.merge(section.values(), sources.places(), Map.of());
        warnings.addAll(effective.warnings());
        ConfigChange.unwritable(Map.of("postgresql", section.values()))
                .forEach(name -> warnings.add(ConfigChange.unwritable(name)));
        if (section.text("virtual_ip").filter(it -> IpLiteral.parse(it).isEmpty()).isPresent()) {
            throw new ConfigException(
                    "postgresql.virtual_ip",
                    section.told("virtual_ip", " must be an IP address without a prefix length"));
        }
        return effective.config();
    }

    private Optional<BootstrapConfig> bootstrap() {
        YamlSection section = top.section("bootstrap");
        if (section.values().isEmpty()) {
            return Optional.empty();
        }
        if (section.has("users")) {
            warnings.add(
                    section.told(
                            "users",
                            " is not supported and is ignored; create roles in"
                                    + " bootstrap.post_bootstrap"));
        }
        String method = section.usually("method");
        Map<String, Object> methodSection =
                method.equals("initdb") ? Map.of() : section.section(method).values();
        // As with the peer, a method without a command is initdb.
        boolean custom = methodSection.get("command") != null;
        return Optional.of(
                new BootstrapConfig(
                        section.section("dcs").values(),
                        custom ? method : "initdb",
                        custom ? methodSection : Map.of(),
                        CommandOptions.initdb(section.values().get("initdb")),
                        AccessRules.normalised(
                                section.lines("pg_hba"), section.told("pg_hba", ""), warnings),
                        section.textUnlessOff("post_bootstrap")
                                .or(() -> section.textUnlessOff("post_init"))));
    }

    private WatchdogConfig watchdog(YamlSection section) {
        if (section.text("device").filter(path -> !path.startsWith("/")).isPresent()) {
            throw section.wrong("device", "a path that begins with /");
        }
        return new WatchdogConfig(
                section.value("mode").map(this::watchdogMode).orElse(Mode.AUTOMATIC),
                section.usually("device"),
                (int) section.integer("safety_margin"),
                section.word("driver").equals("testing"));
    }

    private Mode watchdogMode(Object written) {
        switch (written.toString().trim().toLowerCase(Locale.ROOT)) {
            case "":
            case "automatic":
            case "auto":
                return Mode.AUTOMATIC;
            case "required":
            case "require":
                return Mode.REQUIRED;
            case "disable":
            case "disabled":
                return Mode.OFF;
            default:
                if (!Words.flag(written).equals(Optional.of(false))) {
                    warnings.add(
                            "Watchdog mode "
                                    + written
                                    + " not recognized, disabling watchdog; set watchdog.mode to"
                                    + " automatic, required or off");
                }
                return Mode.OFF;
        }
    }
}
