package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RetainedConfig;
import io.matriarch.cli.flow.ClusterRoleFlow;
import io.matriarch.cli.flow.ConfigDiff;
import io.matriarch.cli.flow.ConfigPairs;
import io.matriarch.cli.maintenance.MemberCheckApi;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.TextEditor;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.codec.InputLimits;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.dynamic.ConfigChange;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.config.value.EncodedText;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.OtherSite;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "edit-config",
        description =
                "Change the dynamic configuration. Opens an editor unless an option"
                        + " gives the change.")
final class EditConfigCommand extends CtlCommand {
    private static final String STDIN = "-";
    private static final String POSTGRESQL = "postgresql";

    @Mixin private OptionalCluster cluster;
    @Mixin private Force force;

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show the changes.")
    private boolean quiet;

    @Option(
            names = {"-s", "--set"},
            paramLabel = "PATH=VALUE",
            description =
                    "Change a setting, for example ttl=30. The value null removes it."
                            + " Can be repeated.")
    private List<String> set = List.of();

    @Option(
            names = {"-p", "--pg"},
            paramLabel = "PARAMETER=VALUE",
            description =
                    "Change a PostgreSQL parameter. The value null removes it. Can be repeated.")
    private List<String> parameters = List.of();

    @Option(
            names = "--apply",
            paramLabel = "FILE",
            description = "Merge a YAML file into the configuration. Use - for standard input.")
    private String apply;

    @Option(
            names = "--replace",
            paramLabel = "FILE",
            description = "Replace the configuration with a YAML file. Use - for standard input.")
    private String replace;

    @Override
    Verdict act() throws InterruptedException {
        try (CtlSession session = open(cluster.name())) {
            ClusterPicture picture = session.picture();
            Map<String, Object> before = MaintenanceRunCodec.without(stored(session, picture));
            Map<String, Object> after =
                    MaintenanceRunCodec.without(changed(before, session.cluster()));
            String oldText = YamlText.block(before);
            String newText = YamlText.block(after);
            if (oldText.equals(newText)) {
                if (!quiet) {
                    console().line("Not changed");
                }
                return Verdict.DONE;
            }
            if (!quiet) {
                ConfigDiff.between(oldText, newText).print(console(), surroundings().environment());
            }
            check(before, after);
            if (!force.given()
                    && OtherSite.of(before).isPresent()
                    && OtherSite.of(after).isEmpty()) {
                ClusterRoleFlow.checkPromotion(picture, console());
            }
            if (ConfigChange.demotes(before, after)) {
                ClusterRoleFlow.checkDemotion(picture);
            }
            if (!Objects.equals(before.get(POSTGRESQL), after.get(POSTGRESQL))) {
                askLeader(session, picture, after);
            }
            return isConfirmed() ? write(session, picture, after) : Verdict.REFUSED;
        }
    }

    /** A config key that cannot be read can only be replaced. */
    private Map<String, Object> stored(CtlSession session, ClusterPicture picture) {
        Optional<Map<String, Object>> config = picture.view().config();
        if (config.isPresent()) {
            return config.get();
        }
        if (replace != null
                && picture.view().configVersion().isEmpty()
                && picture.view().members().values().stream().anyMatch(Member::pause)) {
            return Map.of();
        }
        Optional<RetainedConfig> retained = RetainedConfig.of(picture, session.api());
        if (retained.isPresent()) {
            console().warn(surroundings().clock(), retained.get().notice());
            return retained.get().document();
        }
        Optional<String> problem = ClusterCodec.configProblem(picture.view().snapshot());
        if (problem.isPresent() && replace != null) {
            return Map.of();
        }
        throw new CtlError(
                problem.orElse(
                        "The config key does not exist in the cluster " + picture.cluster()));
    }

    /**
     * What the members would make of the new values, where it differs from what they say. A
     * document that they cannot use may be changed in any way: the change may be the way out.
     */
    private void check(Map<String, Object> before, Map<String, Object> after) {
        Optional<String> unusable = ConfigChange.unusable(after);
        ConfigChange.refusal(before, after)
                .or(() -> ConfigChange.unusable(before).isPresent() ? Optional.empty() : unusable)
                .ifPresent(
                        refusal -> {
                            throw new CtlError(refusal);
                        });
        List<String> known = ConfigChange.warnings(before);
        ConfigChange.warnings(after).stream()
                .filter(warning -> !known.contains(warning))
                .forEach(warning -> console().warn(surroundings().clock(), warning));
    }

    /**
     * Its PostgreSQL knows which parameters it takes. Without an answer, as from a member of the
     * peer, nothing is lost: members leave out what they would not start with.
     */
    private void askLeader(CtlSession session, ClusterPicture picture, Map<String, Object> after) {
        Optional<Member> leader = picture.view().leaderMember();
        if (leader.flatMap(Member::apiUrl).isEmpty()) {
            return;
        }
        try {
            List<String> errors =
                    new MemberCheckApi(session.api()).configErrors(leader.get(), after);
            if (!errors.isEmpty()) {
                throw new CtlError(String.join("\n", errors));
            }
        } catch (NoResponseException e) {
            console()
                    .warn(
                            surroundings().clock(),
                            "could not check the PostgreSQL parameters on the leader: "
                                    + e.getMessage());
        }
    }

    private Map<String, Object> changed(Map<String, Object> before, String name)
            throws InterruptedException {
        boolean edited = replace == null && apply == null && set.isEmpty() && parameters.isEmpty();
        if (edited) {
            String text =
                    TextEditor.edit(YamlText.block(before), name, surroundings().environment());
            return YamlText.parseMapping(text, "The edited text");
        }
        Map<String, Object> document = before;
        if (replace != null) {
            document = DynamicConfig.patch(Map.of(), read(replace));
        }
        if (apply != null) {
            document = DynamicConfig.patch(document, read(apply));
        }
        for (String pair : set) {
            document = ConfigPairs.apply(document, pair);
        }
        for (String pair : parameters) {
            document = ConfigPairs.apply(document, ConfigPairs.parameter(pair));
        }
        return document;
    }

    private Map<String, Object> read(String file) {
        if (file.equals(STDIN)) {
            return YamlText.parseMapping(console().rest(InputLimits.MAX_BYTES), "Standard input");
        }
        try {
            return YamlText.parseMapping(
                    EncodedText.readLimited(Path.of(file)), "The file " + file);
        } catch (IOException e) {
            throw new CtlError("Could not read file \"" + file + "\": " + FileErrors.reason(e), e);
        }
    }

    /** Standard input that held the change cannot answer a question as well. */
    private boolean isConfirmed() {
        if (force.given()) {
            return true;
        }
        if (STDIN.equals(apply) || STDIN.equals(replace)) {
            console().line("Use --force option to apply changes");
            return false;
        }
        return console().confirm("Apply these changes?");
    }

    private Verdict write(CtlSession session, ClusterPicture picture, Map<String, Object> after) {
        Guard guard = picture.view().configVersion().map(Guard::version).orElseGet(Guard::absent);
        Map<String, Object> document =
                MaintenanceRunCodec.keepingRun(picture.view().config().orElse(Map.of()), after);
        if (session.store().config(document, guard) instanceof Outcome.Refused<?>) {
            throw new CtlError("Config modification aborted due to concurrent changes");
        }
        console().line("Configuration changed");
        clusterFile()
                .ifPresent(
                        file ->
                                console()
                                        .errorLine(
                                                "Hint: this cluster is generated. Make the same change in %s, or apply shows it as a difference."
                                                        .formatted(file)));
        return Verdict.DONE;
    }
}
