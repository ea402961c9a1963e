package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.LabPlan.Store;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Cluster configurations for the tests that use a {@link TestCluster}. */
public final class Plans {
    /** Seconds. Short enough for quick tests, and long enough for a busy machine. */
    static final int TTL = 10;

    /** Seconds. For tests that wait for several leases to expire, and run one at a time. */
    static final int SHORT_TTL = 6;

    static final int LOOP_WAIT = 2;

    private static final String MAXIMUM_LAG = "maximum_lag_on_failover: 1048576";

    private Plans() {}

    public static LabPlan asynchronous() {
        return withTtl(LabPlan.three(), TTL);
    }

    public static LabPlan synchronous() {
        return withDynamic(asynchronous(), "synchronous_mode: true");
    }

    public static LabPlan quorum() {
        return withDynamic(asynchronous(), "synchronous_mode: quorum");
    }

    static LabPlan strict(LabPlan plan) {
        return withDynamic(plan, "synchronous_mode_strict: true");
    }

    static LabPlan withTtl(LabPlan plan, int seconds) {
        return plan.timed(seconds, LOOP_WAIT, 5);
    }

    /** Two leases, plus the time that a new daemon waits for the other members to register. */
    static Duration twoLeasesAfterStart(LabPlan plan) {
        return Duration.ofSeconds(2L * plan.ttl() + plan.loopWait() + plan.retryTimeout());
    }

    /** Embedded Raft shares the CPU with the members, so it needs longer timeouts. */
    static LabPlan on(Store store, LabPlan plan) {
        return store.isApart() ? plan.on(store) : plan.on(store).timed(30, LOOP_WAIT, 10);
    }

    static LabPlan withoutLagLimit(LabPlan plan) {
        return replace(plan, MAXIMUM_LAG, "maximum_lag_on_failover: 1073741824");
    }

    /** Adds a line to the {@code postgresql} section of one member. */
    static LabPlan withPostgresql(LabPlan plan, String member, String line) {
        return replace(plan, member::equals, "  pgpass:", "  " + line + "\n  pgpass:");
    }

    /** Adds a PostgreSQL parameter to the file of one member. */
    static LabPlan withParameter(LabPlan plan, String member, String line) {
        String existing = "    unix_socket_directories:";
        return replace(plan, member::equals, existing, "    " + line + "\n" + existing);
    }

    static LabPlan withTag(LabPlan plan, String member, String tag) {
        return replace(plan, member::equals, "tags: {", "tags: {" + tag + ", ");
    }

    /** All members archive to, and restore from, {@link TestCluster#archived}. */
    static LabPlan withWalArchive(LabPlan plan) {
        return replace(
                plan,
                "    unix_socket_directories:",
                """
                    archive_mode: 'on'
                    archive_command: test ! -f ../archived-%f && cp %p ../archived-%f
                    restore_command: cp ../archived-%f %p
                    unix_socket_directories:\
                """);
    }

    static LabPlan withNofailover(LabPlan plan, String member) {
        return replace(plan, member::equals, "nofailover: false", "nofailover: true");
    }

    /** Replaces the section of the DCS, which is the last one in each file. */
    static LabPlan withDcs(LabPlan plan, String section) {
        return plan.customized(
                (member, original) -> {
                    String yaml = plan.customize().apply(member, original);
                    return yaml.substring(0, yaml.indexOf("\netcd3:") + 1) + section;
                });
    }

    /** Replaces text in the configuration file of every member. */
    public static LabPlan replace(LabPlan plan, String text, String replacement) {
        return replace(plan, member -> true, text, replacement);
    }

    /** Puts each member into a site. */
    public static LabPlan withSites(LabPlan plan, UnaryOperator<String> siteOf) {
        return plan.customized(
                (member, yaml) ->
                        "site: "
                                + siteOf.apply(member)
                                + "\n"
                                + plan.customize().apply(member, yaml));
    }

    /** Adds a line to the dynamic configuration. */
    public static LabPlan withDynamic(LabPlan plan, String line) {
        return replace(plan, "    loop_wait:", "    " + line + "\n    loop_wait:");
    }

    private static LabPlan replace(
            LabPlan plan, Predicate<String> members, String text, String replacement) {
        return plan.customized(
                (member, original) -> {
                    String yaml = plan.customize().apply(member, original);
                    assertThat(yaml).contains(text);
                    return members.test(member) ? yaml.replace(text, replacement) : yaml;
                });
    }
}
