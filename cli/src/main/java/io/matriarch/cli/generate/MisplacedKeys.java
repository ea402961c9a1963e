package io.matriarch.cli.generate;

import io.matriarch.engine.config.value.Places;
import io.matriarch.engine.config.value.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Hints for a top-level key of {@code cluster.yml} that is indented under another key. */
public final class MisplacedKeys {
    private static final String HINT = "belongs at the top level of cluster.yml, not indented";

    /**
     * Among the settings, these more likely mean {@code bootstrap.dcs}, {@code
     * postgresql.config_dir} and {@code ctl.members}. They are required at the top level, so {@link
     * #hintForMissing} covers the other meaning.
     */
    private static final Set<String> AMBIGUOUS = Set.of("dcs", "config_dir", "members");

    private static final String ADDRESS_SETTING = "postgresql." + VirtualIp.KEY;

    private MisplacedKeys() {}

    /**
     * Corrects the hints of the settings' check, which knows only the keys of a member's file.
     *
     * @param places where the operator has written the setting with a path
     */
    public static List<Problem> withHints(
            List<Problem> problems, ClusterSpec cluster, UnaryOperator<String> places) {
        List<Problem> all = new ArrayList<>(problems);
        all.replaceAll(MisplacedKeys::withHint);
        if (cluster.section(VirtualIp.class).isEmpty()
                && NewClusterSettings.valueAt(cluster.settings(), ADDRESS_SETTING).isPresent()) {
            all.add(
                    new Problem(
                            Problem.Grade.WARNING,
                            ADDRESS_SETTING,
                            ADDRESS_SETTING + ": no host gets this address; virtual_ip " + HINT,
                            places.apply(ADDRESS_SETTING)));
        }
        return all;
    }

    private static Problem withHint(Problem problem) {
        String key = problem.path().substring(problem.path().lastIndexOf('.') + 1);
        return hintFor(key)
                .filter(any -> problem.grade() == Problem.Grade.UNKNOWN && !AMBIGUOUS.contains(key))
                .map(hint -> problem.path() + ": unknown key." + hint)
                .map(text -> new Problem(problem.grade(), problem.path(), text, problem.place()))
                .orElse(problem);
    }

    /** A sentence with its leading space, if the key is one of the top level. */
    static Optional<String> hintFor(String key) {
        return Optional.of(" It " + HINT).filter(any -> ClusterSpecFile.KEYS.contains(key));
    }

    /** The end of the message for a missing top-level key; empty text if it is not indented. */
    static String hintForMissing(String key, Places places) {
        return Stream.of("settings.", "members.", "members.settings.")
                .flatMap(prefix -> Stream.ofNullable(places.byPath().get(prefix + key)))
                .findFirst()
                .map(place -> "; the key at " + place + " " + HINT)
                .orElse("");
    }
}
