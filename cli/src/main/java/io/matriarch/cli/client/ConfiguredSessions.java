package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.plugin.DcsProviders;
import io.matriarch.engine.plugin.RaftAdministration;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Clusters as the configuration file, the environment and the global options name them. */
public final class ConfiguredSessions implements Sessions {
    /** Takes the place of the store's section for those who do not need it. */
    private static final Section NO_STORE = new Section("none", Map.of());

    /** Where PostgreSQL listens unless the file says something else. */
    private static final int POSTGRES = 5432;

    private final Map<String, String> environment;
    private final Console console;
    private final Optional<Path> home;
    private final boolean usesDefaultFile;
    private Optional<DcsProviders> providers = Optional.empty();

    /**
     * @param home the distribution, whose plug-ins for stores are used besides the class path's
     */
    public ConfiguredSessions(
            Map<String, String> environment, Console console, Optional<Path> home) {
        this(environment, console, home, true);
    }

    private ConfiguredSessions(
            Map<String, String> environment,
            Console console,
            Optional<Path> home,
            boolean usesDefaultFile) {
        this.usesDefaultFile = usesDefaultFile;
        this.environment = Map.copyOf(environment);
        this.console = console;
        this.home = home;
    }

    /** Sessions for this configuration. No file and no variable has an effect on them. */
    public static Sessions ofText(String config, Console console) {
        return new ConfiguredSessions(ConfigLoader.inline(config), console, home(), false);
    }

    /** The directory of the distribution, which the launcher passes on. */
    public static Optional<Path> home() {
        return Optional.ofNullable(System.getProperty("matriarch.home")).map(Path::of);
    }

    @Override
    public CtlSession open(GlobalOptions options, Optional<String> cluster) {
        LocalConfig config = withoutStore(options, cluster);
        MemberApi api = RestClient.ofOperator(ctl(options, config), CtlError::new);
        return new CtlSession(
                config.scope().name(),
                budget -> openStore(load(options, cluster), budget),
                api,
                new MemberSnapshots(api, config.scope().path(), addresses(options, config)));
    }

    @Override
    public CtlConfig ctl(GlobalOptions options, Optional<String> cluster) {
        return ctl(options, withoutStore(options, cluster));
    }

    private static CtlConfig ctl(GlobalOptions options, LocalConfig config) {
        return options.insecure() ? insecure(config.ctl()) : config.ctl();
    }

    private CtlSession.OpenStore openStore(LocalConfig config, Duration budget) {
        Dcs dcs =
                providers()
                        .open(
                                new DcsConfig(
                                        config.scope(),
                                        Optional.empty(),
                                        config.dcs(),
                                        DcsSettings.defaults(),
                                        Ticker.system()),
                                hint -> {});
        return new CtlSession.OpenStore(
                new ClusterStore(dcs, config.scope(), Ticker.system(), () -> budget), dcs::close);
    }

    @Override
    public StoreAccess store(GlobalOptions options, Optional<String> cluster) {
        LocalConfig config = load(options, cluster);
        return new StoreAccess(
                config.dcs().name(),
                config.scope(),
                config.name(),
                (scope, member, timing) ->
                        providers()
                                .open(
                                        new DcsConfig(
                                                scope,
                                                member,
                                                member.isPresent()
                                                        ? asClient(config.dcs())
                                                        : config.dcs(),
                                                timing,
                                                Ticker.system()),
                                        hint -> {}));
    }

    @Override
    public RaftAdministration raft(GlobalOptions options, Optional<String> cluster) {
        return providers().raft(load(options, cluster).dcs());
    }

    /**
     * With the same servers, and without the one that a member's own process may be: the daemon
     * beside this tool runs that.
     */
    private Section asClient(Section section) {
        return providers()
                .provider(section.name())
                .rerouted(section, UnaryOperator.identity())
                .orElse(section);
    }

    /**
     * Where members answer: those that the operator or the file names, else the one whose file this
     * is. A store that is named beside the file may be another one than theirs.
     */
    private List<String> addresses(GlobalOptions options, LocalConfig config) {
        Optional<List<String>> named = options.members(environment);
        if (named.isPresent() || storeUrl(options).isPresent()) {
            return named.orElse(List.of());
        }
        return config.ctl().members().isEmpty()
                ? config.restapi().stream().map(ConfiguredSessions::address).toList()
                : config.ctl().members();
    }

    private static String address(RestApiConfig restapi) {
        HostPort published = restapi.connectAddress();
        HostPort reached =
                published.isEveryAddress()
                        ? new HostPort(List.of("127.0.0.1"), published.port())
                        : published;
        return (restapi.certFile().isPresent() ? "https://" : "http://") + reached;
    }

    @Override
    public List<String> configured(GlobalOptions options) {
        try {
            return List.of(withoutStore(options, Optional.empty()).scope().name());
        } catch (ConfigException e) {
            // With a name given, every other fault of the configuration is thrown once more.
            load(options, Optional.of("unnamed"));
            console.errorLine(e.getMessage());
            return List.of();
        }
    }

    @Override
    public List<RoutedMember> named(GlobalOptions options) {
        LocalConfig config = withoutStore(options, Optional.of("unnamed"));
        Map<String, Object> server = config.postgresqlSection();
        Object address = server.getOrDefault("connect_address", server.get("listen"));
        try {
            int port =
                    address == null
                            ? POSTGRES
                            : HostPort.parseListen(address.toString(), POSTGRES).port();
            List<RoutedMember> members =
                    options.members(environment).orElse(config.ctl().members()).stream()
                            .map(member -> RoutedMember.at(member, port))
                            .toList();
            if (members.isEmpty()) {
                throw new CtlError(
                        "No members are configured; set ctl.members in the"
                                + " configuration file, or use --members HOST:PORT,...");
            }
            return members;
        } catch (IllegalArgumentException e) {
            throw new CtlError("Invalid member address: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<Credentials> superuser(GlobalOptions options, Optional<String> cluster) {
        Map<String, String> login = new HashMap<>();
        if (withoutStore(options, cluster).postgresqlSection().get("authentication")
                        instanceof Map<?, ?> roles
                && roles.get("superuser") instanceof Map<?, ?> role) {
            role.forEach(
                    (key, value) -> {
                        if (value != null) {
                            login.put(key.toString(), value.toString());
                        }
                    });
        }
        return Optional.of(new Credentials(login)).filter(it -> it.password().isPresent());
    }

    /** Found once and kept: a listing that repeats opens its store again and again. */
    private DcsProviders providers() {
        if (providers.isEmpty()) {
            CtlLogging.set(environment);
            providers = Optional.of(DcsProviders.find(home));
        }
        return providers.get();
    }

    /** Finds no plug-ins, which takes longer than many a command. */
    private LocalConfig withoutStore(GlobalOptions options, Optional<String> cluster) {
        return load(options, cluster, Optional.of(NO_STORE), PlugIns.NONE);
    }

    private LocalConfig load(GlobalOptions options, Optional<String> cluster) {
        return load(
                options, cluster, storeUrl(options).map(StoreUrl::section), providers().plugIns());
    }

    private LocalConfig load(
            GlobalOptions options,
            Optional<String> cluster,
            Optional<Section> store,
            PlugIns plugIns) {
        return ConfigLoader.loadForCtl(
                        file(options),
                        environment,
                        cluster,
                        store,
                        storeUrl(options).flatMap(StoreUrl::namespace),
                        plugIns)
                .config();
    }

    private Optional<StoreUrl> storeUrl(GlobalOptions options) {
        return options.dcsUrl()
                .or(() -> Optional.ofNullable(environment.get("DCS_URL")))
                .filter(text -> !text.isBlank())
                .map(StoreUrl::parse);
    }

    /** A file that was asked for must be there; the default one need not. */
    @Override
    public Optional<Path> file(GlobalOptions options) {
        Optional<Path> named =
                options.configFile()
                        .or(
                                () ->
                                        Stream.of(
                                                        "MATRIARCHCTL_CONFIG_FILE",
                                                        "PATRONICTL_CONFIG_FILE")
                                                .map(environment::get)
                                                .filter(path -> path != null && !path.isBlank())
                                                .findFirst()
                                                .map(Path::of));
        named.filter(path -> !Files.isReadable(path))
                .ifPresent(
                        path -> {
                            throw new CtlError(
                                    "Provided config file "
                                            + path
                                            + " not existing or no read rights. Check the"
                                            + " -c/--config-file parameter");
                        });
        return usesDefaultFile ? named.or(this::defaultFile) : named;
    }

    private Optional<Path> defaultFile() {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        String folder = environment.getOrDefault("XDG_CONFIG_HOME", home + "/.config");
        return Stream.of("matriarch/matriarchctl.yaml", "patroni/patronictl.yaml")
                .map(name -> Path.of(folder, name))
                .filter(Files::isReadable)
                .findFirst();
    }

    private static CtlConfig insecure(CtlConfig config) {
        return new CtlConfig(
                true,
                config.caCert(),
                config.certFile(),
                config.keyFile(),
                config.keyFilePassword(),
                config.username(),
                config.password(),
                config.members());
    }
}
