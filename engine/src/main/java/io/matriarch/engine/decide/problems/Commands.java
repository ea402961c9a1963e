package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Term;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Command lines that the operator can paste into a shell, whatever the names in them contain. */
final class Commands {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

    private static final Pattern SAFE_IN_DOUBLE_QUOTES = Pattern.compile("[^\"$`\\\\!]*");

    /** Follows "the pg_hba rules": the daemon overwrites pg_hba.conf if they are a setting. */
    static final String PG_HBA = " (with \"matriarchctl edit-config\", if they are set there)";

    private Commands() {}

    /** {@code matriarchctl VERB CLUSTER ARGUMENTS}. */
    static String ctl(Situation s, String verb, String... arguments) {
        return Stream.concat(Stream.of(s.me().scope()), Arrays.stream(arguments))
                .map(Commands::quoted)
                .collect(Collectors.joining(" ", "matriarchctl " + verb + " ", ""));
    }

    static String reinit(Situation s) {
        return ctl(s, "reinit", s.me().name());
    }

    static String reload(Situation s) {
        return ctl(s, "reload", s.me().name());
    }

    static String failover(Situation s, String candidate) {
        return ctl(s, "failover", "--candidate", candidate);
    }

    /** Adds a member of the term to {@code removed_members}, and drops the outdated entries. */
    static String markRemoved(Situation s, String member) {
        Term term = s.term().orElseThrow();
        String entries =
                String.join(", ", RemovedMembers.of(s.settings()).with(List.of(member), term));
        return ctl(s, "edit-config", "-s", RemovedMembers.KEY + "=[" + entries + "]");
    }

    /** Runs the statement on this member, as the superuser. */
    static String sql(Situation s, String statement) {
        String word =
                SAFE_IN_DOUBLE_QUOTES.matcher(statement).matches()
                        ? '"' + statement + '"'
                        : quoted(statement);
        return ctl(s, "query", "--member", s.me().name(), "--superuser") + " --command " + word;
    }

    private static String quoted(String word) {
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
