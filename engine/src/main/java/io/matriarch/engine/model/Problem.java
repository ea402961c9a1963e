package io.matriarch.engine.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Something that is wrong now. Each text is one line without control characters, because evidence
 * comes from other programs and is printed to terminals and logs.
 *
 * @param code the key of a {@link ProblemCode}, or a code of a later release
 * @param member the affected member; empty for a problem of the whole cluster
 * @param since when it was first seen
 * @param evidence the error of PostgreSQL or the DCS, or the measurement; empty text if none
 * @param remedy what the operator can do, and what that costs
 * @param command a shell command that ends the problem
 */
public record Problem(
        String code,
        Severity severity,
        Optional<String> member,
        Instant since,
        String summary,
        String evidence,
        String remedy,
        Optional<String> command) {

    /** Critical problems first, then causes before their effects. */
    public static final Comparator<Problem> ORDER =
            Comparator.comparing(Problem::severity, Comparator.reverseOrder())
                    .thenComparing(problem -> ProblemCode.rank(problem.code()))
                    .thenComparing(problem -> problem.member().orElse(""));

    /** The evidence of a member that has no data, and knows no error. */
    public static final String NO_DATABASE = "the data directory has no database";

    /** Begins the evidence of a member that has data, and knows no error. */
    public static final String STATE = "its state is ";

    /** In the error of a start whose port is in use, the remedy begins with this text. */
    public static final String FREE_THE_PORT = "stop that process";

    /** Begins the evidence of a member whose previous daemon has exited after a bootstrap. */
    public static final String BOOTSTRAP_FAILED = "the last bootstrap failed at ";

    private static final int MAX_LENGTH = 1000;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]+");

    /** The output of a script can contain a password, in a URL or as a setting. */
    private static final Pattern SECRET =
            Pattern.compile(
                    "(://[^/:@\\s]*:)[^/\\s]*(?=@)|((?i:password|secret|token|key)\\w{0,20}=)(?:'[^']*'|\\S+)");

    /** How urgent a problem is. */
    public enum Severity {
        /** Clients are served, but redundancy or capacity is reduced. */
        WARNING,
        /** Writes fail, or are about to. */
        CRITICAL;

        /** The name in the REST API and in metrics. */
        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Problem {
        code = line(code);
        member = member.map(Problem::line);
        summary = line(summary);
        evidence = SECRET.matcher(line(evidence)).replaceAll("$1$2***");
        remedy = line(remedy);
        command = command.filter(text -> text.equals(line(text)));
    }

    private static String line(String text) {
        String cut = text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
        return CONTROL.matcher(cut).replaceAll(" ").strip();
    }

    public boolean is(ProblemCode other) {
        return code.equals(other.key());
    }

    public boolean isAbout(String name) {
        return member.filter(name::equals).isPresent();
    }

    /** Whether the evidence is that of a member that knows no error. */
    public boolean isOnlyState() {
        return evidence.equals(NO_DATABASE) || evidence.startsWith(STATE);
    }

    /** The same problem, although its texts and its severity may have changed. */
    public boolean isSameAs(Problem other) {
        return code.equals(other.code) && member.equals(other.member);
    }

    /** The remedy and its command in one sentence. */
    public String advice() {
        return remedy + command.map(text -> ": " + text).orElse("");
    }

    /** The same problem with another member and start time. */
    public Problem with(Optional<String> affected, Instant start) {
        return new Problem(code, severity, affected, start, summary, evidence, remedy, command);
    }
}
