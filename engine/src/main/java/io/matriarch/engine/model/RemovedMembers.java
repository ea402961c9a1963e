package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The dynamic setting {@code removed_members}: members whose absence is not a problem. An entry
 * includes a part of the member's ID, so it does not cover a later member with the same name. No
 * decision depends on it.
 */
public record RemovedMembers(List<?> entries) {
    public static final String KEY = "removed_members";
    private static final int ID_DIGITS = 8;

    public static RemovedMembers of(Settings settings) {
        return new RemovedMembers(
                settings.document().get(KEY) instanceof List<?> list ? list : List.of());
    }

    /** The entry for a member. It needs no quotes in YAML. */
    public static String entry(String name, Optional<String> id) {
        String prefix =
                id.map(text -> text.substring(0, Math.min(ID_DIGITS, text.length()))).orElse("any");
        return (name + "/" + prefix).replaceAll("[^\\p{L}\\p{N}_./-]", "_");
    }

    public boolean covers(String name, Optional<String> id) {
        return entries.contains(entry(name, id));
    }

    /** The entries with these members added, and without those that the term has forgotten. */
    public List<String> with(Collection<String> names, Term term) {
        return term.members().keySet().stream()
                .filter(name -> names.contains(name) || covers(name, term.idOf(name)))
                .map(name -> entry(name, term.idOf(name)))
                .toList();
    }

    /** The slots that the leader retains for members that are down, and not removed. */
    public List<String> slotsOfDownMembers(ClusterView view) {
        Optional<Term> term = view.leaderMember().flatMap(Member::term);
        Set<String> accounted = new HashSet<>(view.members().keySet());
        for (Object entry : entries) {
            String name = String.valueOf(entry).replaceFirst("/[^/]*$", "");
            Optional<String> id = term.flatMap(it -> it.idOf(name));
            if (id.isEmpty() || covers(name, id)) {
                accounted.add(name);
            }
        }
        List<String> slots = new ArrayList<>(view.status().retainSlots());
        slots.removeAll(accounted.stream().map(SlotName::of).toList());
        return slots;
    }
}
