package io.matriarch.engine.decide.problems;

import io.matriarch.engine.decide.rules.SlotRules;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Problems of logical replication consumers and their slots. */
final class LogicalSlotChecks {
    private static final String PATRONI_EVIDENCE =
            "Patroni copies and keeps only the slots that are configured";
    private static final String PATRONI_REMEDY =
            "add each logical slot to the section \"slots\" with its database and plugin, or replace Patroni on all members";

    private final Situation s;
    private final PostgresStatus status;
    private final LogicalSlots slots;

    private LogicalSlotChecks(Situation s, PostgresStatus status) {
        this.s = s;
        this.status = status;
        this.slots = SlotRules.current(s);
    }

    static List<Finding> check(Situation s) {
        return s.local().status().stream()
                .flatMap(status -> new LogicalSlotChecks(s, status).findings())
                .flatMap(Optional::stream)
                .map(finding -> finding.about(s.me().name()))
                .toList();
    }

    private Stream<Optional<Finding>> findings() {
        return status.inRecovery()
                ? Stream.of(missing().or(this::ledByPatroni))
                : Stream.of(lost(), stalled(), mixed().or(this::unprotected));
    }

    /** A standby that does not stream has a more urgent problem. */
    private Optional<Finding> missing() {
        List<String> missing = slots.missingIn(status.logical().usable());
        if (missing.isEmpty() || !status.streaming() || s.me().tags().nofailover()) {
            return Optional.empty();
        }
        String remedy =
                slots.failover().containsAll(missing)
                        ? "let the consumer advance the slot, and check that pg_hba lets the replication user connect to a database; PostgreSQL's log on this member has the errors, and a cascading replica cannot have failover slots"
                        : "a standby restarts by itself to load the copy, but waits up to 5 minutes after short-lived slots; restart it to load the copy now; if that does not help, see its log, and check that use_slots is on";
        return Optional.of(
                Finding.of(
                                ProblemCode.LOGICAL_SLOT_NOT_READY,
                                LogicalSlots.lacking(s.me().name(), missing))
                        .withEvidence(
                                "after a failover to this member, consumers would miss changes")
                        .withRemedy(remedy));
    }

    private Optional<Finding> lost() {
        if (slots.lost().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                ProblemCode.LOGICAL_SLOT_LOST,
                                LogicalSlots.describe(slots.lost())
                                        + " did not survive a promotion, so consumers miss changes")
                        .critical()
                        .withEvidence(
                                "the former leader had published the slot, and this member has no usable copy")
                        .withRemedy(
                                "create the slot again with pg_create_logical_replication_slot(), and resynchronize its consumer; if it is not needed, drop it again when this problem has ended"));
    }

    private Optional<Finding> stalled() {
        List<String> blocking =
                status.logical().awaited().stream().filter(slot -> !keepsUp(slot)).toList();
        if (blocking.isEmpty() || status.logical().failover().isEmpty()) {
            return Optional.empty();
        }
        String evidence =
                blocking.contains(StandbyNames.NOBODY)
                        ? "strict mode has no synchronous standby"
                        : "these slots in synchronized_standby_slots are inactive or far behind: "
                                + String.join(", ", blocking);
        return Optional.of(
                Finding.of(
                                ProblemCode.CONSUMERS_STALLED,
                                "logical consumers are waiting for a standby")
                        .withEvidence(evidence)
                        .withRemedy(
                                "get the standby streaming again; set maximum_lag_on_syncnode to stop waiting for a slow one"));
    }

    private boolean keepsUp(String slot) {
        Lsn position = status.slots().getOrDefault(slot, Lsn.ZERO);
        long lag = status.position().minus(position);
        // In the user's own list, a slot need not be named after its standby.
        boolean streams =
                !s.settings().holdsConsumersBack()
                        || !status.logical().awaited().equals(status.synchronous().names().slots())
                        || status.synchronous().streaming().stream()
                                .anyMatch(standby -> SlotName.of(standby.name()).equals(slot));
        return !position.isZero() && lag <= (streams ? ReplicationChecks.ROUTINE_LAG : 0);
    }

    /**
     * Patroni publishes only the configured slots, so a standby cannot tell if there are others.
     */
    private Optional<Finding> ledByPatroni() {
        boolean decodes =
                s.settings().parameter("wal_level").filter("logical"::equals).isPresent()
                        && s.settings().otherSite().isEmpty();
        return s.lastView()
                .flatMap(ClusterView::leaderMember)
                .filter(leader -> decodes && leader.runsPatroni())
                .map(
                        leader ->
                                Finding.of(
                                                ProblemCode.LOGICAL_SLOT_NOT_READY,
                                                "the leader %s runs Patroni, so only permanent logical slots survive a failover"
                                                        .formatted(leader.name()))
                                        .withEvidence(PATRONI_EVIDENCE)
                                        .withRemedy(PATRONI_REMEDY));
    }

    /** The guarantees for consumers need Matriarch on every member that can be promoted. */
    private Optional<Finding> mixed() {
        List<String> patroni =
                s.lastView().stream()
                        .flatMap(view -> view.members().values().stream())
                        .filter(member -> member.runsPatroni() && !member.tags().nofailover())
                        .map(Member::name)
                        .filter(name -> !name.equals(s.me().name()))
                        .toList();
        List<String> unknown = slots.unknownToPatroni();
        if (patroni.isEmpty() || unknown.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                ProblemCode.LOGICAL_SLOT_NOT_READY,
                                "a failover to %s would lose %s"
                                        .formatted(
                                                String.join(" or ", patroni),
                                                LogicalSlots.describe(unknown)))
                        .withEvidence(PATRONI_EVIDENCE)
                        .withRemedy(PATRONI_REMEDY));
    }

    /** The daemon turns the failover option on, so this lasts only if it may not or cannot. */
    private Optional<Finding> unprotected() {
        List<String> plain =
                slots.required().stream()
                        .filter(name -> !status.logical().failover().contains(name))
                        .toList();
        if (plain.isEmpty()
                || !s.settings().holdsConsumersBack()
                || !PostgresFeature.FAILOVER_SLOTS.isInServerVersion(status.serverVersion())) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                                ProblemCode.LOGICAL_SLOT_NOT_READY,
                                "the failover option is off for " + LogicalSlots.describe(plain))
                        .withEvidence(
                                "only failover slots wait for the synchronous standbys, so a failover can take back changes that a consumer has received")
                        .withRemedy(
                                "Matriarch turns the option on unless a member runs Patroni, use_slots is off, or maintenance mode is on; otherwise see this member's log"));
    }
}
