package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The value of {@code synchronous_standby_names}: how many of which standbys must have a commit
 * before it is acknowledged. Names compare as PostgreSQL compares them, whatever their case.
 *
 * @param kind how they are counted
 * @param count how many; 0 if commits wait for nobody
 * @param names {@code application_name} of each, sorted
 */
public record StandbyNames(Kind kind, int count, SortedSet<String> names) {
    /** How standbys are counted. */
    public enum Kind {
        /** Commits wait for nobody. */
        OFF,
        /** By priority: the first that are connected. */
        FIRST,
        /** Whichever are quickest. */
        ANY
    }

    /** The name of a standby that cannot exist: commits wait until another value is in force. */
    public static final String NOBODY = "__patroni_strict_sync_replica_placeholder__";

    public static final StandbyNames OFF = new StandbyNames(Kind.OFF, 0, List.of());

    private static final Pattern BARE = Pattern.compile("[A-Za-z_][A-Za-z_0-9$]*");
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(?:\"((?:[^\"]|\"\")+)\"|([(),*])|([^\\s\"(),*]+))");

    public StandbyNames {
        SortedSet<String> sorted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        sorted.addAll(names);
        names = Collections.unmodifiableSortedSet(sorted);
    }

    private StandbyNames(Kind kind, int count, Collection<String> names) {
        this(kind, count, new TreeSet<>(names));
    }

    /** Each of them must have each commit; nobody if there are none. */
    public static StandbyNames all(Collection<String> names) {
        return names.isEmpty() ? OFF : new StandbyNames(Kind.FIRST, names.size(), names);
    }

    /** So many of them must have each commit; nobody if there are none. */
    public static StandbyNames any(int count, Collection<String> names) {
        return names.isEmpty()
                ? OFF
                : new StandbyNames(Kind.ANY, Math.min(count, names.size()), names);
    }

    /** One of these standbys must have each commit. The list must not be empty. */
    public static StandbyNames oneOf(Collection<String> names, boolean quorum) {
        return new StandbyNames(quorum ? Kind.ANY : Kind.FIRST, 1, names);
    }

    /** No commit is acknowledged. */
    public static StandbyNames nobody(boolean quorum) {
        return quorum ? any(1, List.of(NOBODY)) : all(List.of(NOBODY));
    }

    /**
     * What a standby has instead of this value. In synchronous mode it has names long before its
     * promotion, so that its checkpointer is sure to have read them.
     *
     * @param leads it holds the leader key, so it may have cleared the names for its promotion
     */
    public StandbyNames onStandby(Settings.Synchronous settings, boolean leads) {
        if (settings.mode() == Settings.SynchronousMode.OFF) {
            return isNobody() ? OFF : this;
        }
        return count == 0 && (settings.strict() || !leads)
                ? nobody(settings.mode() == Settings.SynchronousMode.QUORUM)
                : this;
    }

    /** The value of {@code synchronized_standby_slots} that goes with this one. */
    public List<String> slots() {
        return names.stream().sorted().map(SlotName::of).distinct().toList();
    }

    public boolean isNobody() {
        return names.size() == 1 && names.contains(NOBODY);
    }

    /**
     * How many of these have every commit that is acknowledged while this value is in force, at
     * least.
     */
    public int haveAll(Collection<String> voters) {
        if (isNobody()) {
            return voters.size();
        }
        long others = names.stream().filter(name -> !contains(voters, name)).count();
        return (int) Math.max(0, count - others);
    }

    private static boolean contains(Collection<String> voters, String name) {
        return voters.stream().anyMatch(name::equalsIgnoreCase);
    }

    /**
     * As PostgreSQL reads it. A member with an {@linkplain ApplicationName alias} is listed under
     * both names: PostgreSQL matches only the alias, and {@link #parse} needs the name.
     */
    public String text() {
        String list =
                names.stream()
                        .flatMap(name -> Stream.of(name, ApplicationName.of(name)).distinct())
                        .map(StandbyNames::quoted)
                        .collect(Collectors.joining(","));
        return switch (kind) {
            case OFF -> "";
            case FIRST -> count == 1 && names.size() == 1 ? list : count + " (" + list + ")";
            case ANY -> "ANY " + count + " (" + list + ")";
        };
    }

    private static String quoted(String name) {
        boolean bare = BARE.matcher(name).matches() && !isKeyword(name);
        return bare ? name : "\"" + name.replace("\"", "\"\"") + "\"";
    }

    private static boolean isKeyword(String name) {
        return name.equalsIgnoreCase("first") || name.equalsIgnoreCase("any");
    }

    /**
     * What PostgreSQL makes of a value that it has accepted. An asterisk stays a name of its own,
     * which no standby has.
     */
    public static StandbyNames parse(String text) {
        List<String> words = new ArrayList<>();
        Matcher token = TOKEN.matcher(text);
        while (token.lookingAt()) {
            String quoted = token.group(1);
            words.add(quoted == null ? token.group().strip() : "\"" + quoted.replace("\"\"", "\""));
            token.region(token.end(), text.length());
        }
        int open = words.indexOf("(");
        Kind kind =
                open == 2 && words.get(0).toUpperCase(Locale.ROOT).equals("ANY")
                        ? Kind.ANY
                        : Kind.FIRST;
        List<String> names =
                words.subList(open + 1, words.size()).stream()
                        .filter(word -> !word.equals(",") && !word.equals(")"))
                        .map(word -> word.startsWith("\"") ? word.substring(1) : word)
                        .toList();
        if (names.isEmpty()) {
            return OFF;
        }
        List<String> members = new ArrayList<>(names);
        names.stream()
                .filter(name -> !ApplicationName.of(name).equals(name))
                .forEach(name -> members.remove(ApplicationName.of(name)));
        return new StandbyNames(kind, open > 0 ? number(words.get(open - 1)) : 1, members);
    }

    private static int number(String word) {
        return word.matches("[0-9]{1,9}") ? Integer.parseInt(word) : 1;
    }
}
