package io.matriarch.cli.client;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.client.MemberApi;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.dynamic.ConfigMask;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The dynamic configuration that a member keeps using after the DCS has lost the config key. Only a
 * leader writes that key again by itself, and in maintenance mode there may be no leader.
 *
 * @param member the name of the member
 */
public record RetainedConfig(String member, Map<String, Object> document) {
    /**
     * Empty if the config key exists, or if no member that responds has a configuration.
     *
     * @throws CtlError if the members disagree, because one of them has missed a change, or if one
     *     of them hides a value
     */
    public static Optional<RetainedConfig> of(ClusterPicture picture, MemberApi api) {
        if (picture.view().configVersion().isPresent()) {
            return Optional.empty();
        }
        List<RetainedConfig> all =
                AtOnce.ask(sources(picture), member -> ask(member, api)).stream()
                        .flatMap(Optional::stream)
                        .toList();
        Optional<RetainedConfig> first = all.stream().findFirst();
        for (RetainedConfig other : all) {
            if (!ConfigMask.hiddenPaths(other.document).isEmpty()) {
                throw new CtlError(CtlSession.hiddenBy(other.member));
            }
            if (other.isPaused() == first.get().isPaused()
                    && !other.document.equals(first.get().document)) {
                throw new CtlError(
                        "The DCS has no config key, and %s and %s have kept different configurations; compare GET /config?retained=true on both, and store the right one with edit-config --replace"
                                .formatted(first.get().member, other.member));
            }
        }
        return first;
    }

    private boolean isPaused() {
        return Words.on(document.get("pause"));
    }

    /** Paused members come first: the others missed at least the change that paused them. */
    public static List<Member> sources(ClusterPicture picture) {
        return picture.view().leaderFirst().stream()
                .sorted(Comparator.comparing((Member member) -> !member.pause()))
                .toList();
    }

    /** The warning for the operator. */
    public String notice() {
        return "The DCS has no config key; using the configuration that is in effect on " + member;
    }

    private static Optional<RetainedConfig> ask(Member member, MemberApi api) {
        try {
            RestResponse answer = api.get(member, "/config?retained=true", MemberApi.SHORT);
            return answer.isSuccess()
                    ? Optional.of(new RetainedConfig(member.name(), answer.json()))
                    : Optional.empty();
        } catch (NoResponseException | IllegalArgumentException e) {
            // The other members decide. If none responds, the command reports the missing key.
            return Optional.empty();
        }
    }
}
