package io.matriarch.cli.generate;

import io.matriarch.cli.client.ConfiguredSessions;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.config.guc.PostgresParameters;
import io.matriarch.engine.config.load.ConfigCheck;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Problem;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.plugin.DcsProviders;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Finds mistakes in the settings of a generated cluster, before any member gets them. */
public final class ClusterCheck {
    private static final List<String> ADDRESSES =
            List.of(
                    "restapi.connect_address",
                    "postgresql.connect_address",
                    "raft.self_addr",
                    "raft.partner_addrs");
    private static final List<String> LISTENERS =
            List.of("restapi.listen", "postgresql.listen", "raft.bind_addr");

    /** A place in the generated text, which the operator never sees. */
    private static final String GENERATED_PLACE = " ?\\([^()]*MATRIARCH_CONFIGURATION[^()]*\\)";

    private final ClusterSpec cluster;
    private final UnaryOperator<String> places;
    private final Set<Problem> problems = new LinkedHashSet<>();

    private ClusterCheck(ClusterSpec cluster, UnaryOperator<String> places) {
        this.cluster = cluster;
        this.places = places;
    }

    /**
     * @param places where the operator has written the setting with a path
     */
    public static List<Problem> problems(ClusterSpec cluster, UnaryOperator<String> places) {
        ClusterCheck check = new ClusterCheck(cluster, places);
        PlugIns plugIns = plugIns(cluster);
        check.checkCommonAddresses();
        check.checkSites();
        cluster.members().forEach(member -> check.checkMember(member, plugIns));
        return List.copyOf(check.problems);
    }

    private static PlugIns plugIns(ClusterSpec cluster) {
        return Declarations.stores().contains(cluster.dcs())
                ? PlugIns.NONE
                : DcsProviders.find(ConfiguredSessions.home()).plugIns();
    }

    /** The parameters that a member with this file sets as the first primary. */
    public static Map<String, String> firstParameters(
            ClusterSpec cluster, ConfigFile member, int major) {
        LocalConfig local =
                ConfigLoader.load(
                                Optional.empty(),
                                ConfigLoader.inline(member.text()),
                                false,
                                plugIns(cluster))
                        .config();
        return PostgresParameters.forVersion(
                EffectiveConfig.atStartup(local, Map.of()).postgresql(),
                major,
                cluster.name(),
                Role.PRIMARY);
    }

    /** Throws if a problem has one of these grades, and otherwise reports all as warnings. */
    public static void report(
            List<Problem> problems, Set<Problem.Grade> refused, Consumer<String> warnings) {
        String errors =
                problems.stream()
                        .filter(it -> refused.contains(it.grade()))
                        .map(it -> "\n  " + it)
                        .collect(Collectors.joining());
        if (!errors.isEmpty()) {
            throw new CtlError("The cluster's configuration is invalid:" + errors);
        }
        problems.forEach(problem -> warnings.accept(problem.toString()));
    }

    private void checkCommonAddresses() {
        ConfigText.flat(cluster.settings())
                .forEach(
                        (path, value) -> {
                            boolean ofOneHost =
                                    ADDRESSES.contains(path)
                                            || LISTENERS.contains(path)
                                                    && !value.toString()
                                                            .matches(
                                                                    "(.*,)? *(\\*|0\\.0\\.0\\.0|\\[::]).*");
                            if (ofOneHost && cluster.members().size() > 1) {
                                add(
                                        Problem.Grade.ERROR,
                                        path,
                                        path
                                                + " cannot be the same for all members; remove it, because it follows from each member's host");
                            }
                        });
    }

    private void checkSites() {
        Map<String, String> spellings = new HashMap<>();
        for (ClusterNode node : cluster.nodes()) {
            node.site()
                    .ifPresent(
                            site -> {
                                String first =
                                        spellings.computeIfAbsent(
                                                site.toLowerCase(Locale.ROOT)
                                                        .replaceAll("[_.-]", ""),
                                                key -> site);
                                if (!first.equals(site)) {
                                    add(
                                            Problem.Grade.WARNING,
                                            "",
                                            "\"%s\" and \"%s\" count as two sites; if they are one, use one spelling"
                                                    .formatted(first, site));
                                }
                            });
        }
    }

    private void checkMember(ClusterNode member, PlugIns plugIns) {
        String text =
                ClusterConfigs.text(
                        new ClusterConfigs(cluster).ofNode(member, cluster.configDir()));
        ConfigCheck check =
                ConfigLoader.check(Optional.empty(), ConfigLoader.inline(text), plugIns);
        check.problems().forEach(it -> add(it.grade(), it.path(), it.text()));
        // The daemon's own warning about a dynamic setting advises edit-config.
        check.warnings().stream()
                .filter(
                        it ->
                                !it.isAmong(check.problems())
                                        && !DynamicSettings.isDynamicOnly(it.path()))
                .forEach(it -> add(Problem.Grade.WARNING, "", it.toString()));
        for (String path : Declarations.dynamicOnly()) {
            if (check.value(path).isPresent()) {
                add(
                        Problem.Grade.WARNING,
                        path,
                        path
                                + " is a dynamic setting, and is ignored here; set it only once, in the settings of all members");
            }
        }
        for (String section : List.of("restapi", "postgresql")) {
            Optional<Integer> port =
                    check.address(section + ".listen", section.equals("restapi") ? 8008 : 5432)
                            .map(HostPort::port);
            if (port.isPresent()
                    && !port.equals(
                            check.address(section + ".connect_address", port.get())
                                    .map(HostPort::port))) {
                add(
                        Problem.Grade.WARNING,
                        section + ".listen",
                        section
                                + ".listen has another port than the one that other members connect to");
            }
        }
        if (check.value("bootstrap.pg_hba").isPresent()
                && check.value("bootstrap.dcs.postgresql.pg_hba").isPresent()) {
            add(
                    Problem.Grade.WARNING,
                    "bootstrap.pg_hba",
                    "bootstrap.pg_hba has no effect, because bootstrap.dcs.postgresql.pg_hba replaces the whole file");
        }
    }

    private void add(Problem.Grade grade, String path, String text) {
        String moved = path.replace(DynamicSettings.PREFIX, "");
        boolean wasMoved =
                NewClusterSettings.valueAt(cluster.settings(), path).isEmpty()
                        && DynamicSettings.isDynamicOnly(moved);
        problems.add(
                new Problem(
                        grade,
                        path,
                        text.replaceAll(GENERATED_PLACE, ""),
                        places.apply(wasMoved ? moved : path)));
    }
}
