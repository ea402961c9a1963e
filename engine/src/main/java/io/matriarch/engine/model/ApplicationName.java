package io.matriarch.engine.model;

import java.util.Collection;
import java.util.Locale;

/**
 * The {@code application_name} under which a member streams. Normally that is its name. But
 * PostgreSQL truncates the value to 63 bytes and replaces what is not printable ASCII, so such a
 * name would never match {@code synchronous_standby_names}. Those members use an alias.
 */
public final class ApplicationName {
    private static final int LONGEST = 63;
    private static final int HASH_LENGTH = 8;

    private ApplicationName() {}

    /** An alias is the beginning of the name, and a hash of all of it. */
    public static String of(String member) {
        String printable = member.replaceAll("[^ -~]", "_");
        if (printable.equals(member) && member.length() <= LONGEST) {
            return member;
        }
        return printable.substring(0, Math.min(printable.length(), LONGEST - HASH_LENGTH - 1))
                + "~"
                + "%08x".formatted(member.toLowerCase(Locale.ROOT).hashCode());
    }

    /** The member that uses this {@code application_name}; the value itself if none does. */
    public static String member(String applicationName, Collection<String> members) {
        if (applicationName == null || applicationName.indexOf('~') < 0) {
            return applicationName;
        }
        return members.stream()
                .filter(member -> of(member).equals(applicationName))
                .findFirst()
                .orElse(applicationName);
    }
}
