package io.matriarch.engine.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Something that a primary needs, and that a member's host lacks: a locale or a file that the
 * catalogs name, or a working service for the virtual IP address.
 *
 * @param code the key of the {@link ProblemCode}; a later release can publish another one
 * @param stopsLogins clients could not log in to a database, rather than fail in some queries
 * @param need what is needed, in the same words on every member
 * @param error what PostgreSQL or the service reports on this host
 */
public record HostDefect(String code, boolean stopsLogins, String need, String error) {
    /** How much a member's defects matter, the least first. */
    public enum Severity {
        NONE,
        AFFECTS_QUERIES,
        STOPS_LOGINS
    }

    /**
     * The host could not take the virtual IP address. This does not count as stopping logins: it
     * must refuse no switchover, and members of earlier releases must rank it alike.
     */
    public static HostDefect ofVirtualIp(String error) {
        return new HostDefect(
                ProblemCode.VIRTUAL_IP_SERVICE_DOWN.key(),
                false,
                "clients would not reach the primary at the virtual IP address",
                error);
    }

    /** Whether this is a defect of {@link #ofVirtualIp}. */
    public boolean concernsVirtualIp() {
        return code.equals(ProblemCode.VIRTUAL_IP_SERVICE_DOWN.key());
    }

    /** Whether clients could not connect or log in if this member were the primary. */
    public static boolean keepsClientsOut(Member member) {
        return of(member).stream().anyMatch(it -> it.stopsLogins || it.concernsVirtualIp());
    }

    /** The severity of the member's worst defect. */
    public static Severity severity(Member member) {
        if (of(member).isEmpty()) {
            return Severity.NONE;
        }
        return of(member).stream().anyMatch(HostDefect::stopsLogins)
                ? Severity.STOPS_LOGINS
                : Severity.AFFECTS_QUERIES;
    }

    /** Why a switchover to this member is refused: logins would fail that work on the leader. */
    public static Optional<Reason> switchoverRefusal(ClusterView view, Member candidate) {
        List<HostDefect> shared = view.leaderMember().map(HostDefect::of).orElse(List.of());
        return of(candidate).stream()
                .filter(HostDefect::stopsLogins)
                .filter(defect -> shared.stream().noneMatch(it -> it.need.equals(defect.need)))
                .findFirst()
                .map(defect -> "logins would fail on " + candidate.name() + ": " + defect.text())
                .map(
                        text ->
                                new Reason(
                                        Reason.Kind.OTHER,
                                        text,
                                        text,
                                        "install it on %1$s, or promote that member anyway with matriarchctl failover --candidate %1$s"
                                                .formatted(candidate.name())));
    }

    /** Names the member's defects, if it has any. */
    public static Optional<String> warning(Member member) {
        return of(member).isEmpty()
                ? Optional.empty()
                : Optional.of("on " + member.name() + ", " + text(of(member)));
    }

    /** For messages. */
    public static String text(List<HostDefect> defects) {
        return defects.stream().map(HostDefect::text).collect(Collectors.joining("; "));
    }

    private String text() {
        return need + " (" + error + ")";
    }

    private static List<HostDefect> of(Member member) {
        return member.defects().orElse(List.of());
    }
}
