package io.matriarch.daemon.overview;

import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.ReportedState;
import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.port.MemberReport;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The body of {@code GET /overview}. What a member reports itself takes precedence over its key in
 * the DCS, which can be a cycle old, or much older during a DCS outage.
 *
 * @param report of the member that serves the page
 * @param members by name, without the lost ones
 * @param statuses of the members that have responded, by name
 * @param now monotonic nanoseconds
 */
record OverviewDocument(
        MemberReport report,
        Map<String, Member> members,
        Map<String, MemberStatus> statuses,
        long now) {

    Map<String, Object> values(
            Instant time, List<LostMembers.Lost> lost, List<Map<String, Object>> changes) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("scope", report.scope());
        document.put("reported_by", report.name());
        document.put("time", text(time));
        document.put("dcs_reachable", report.view().isPresent());
        report.dcsLastSeen().ifPresent(at -> document.put("dcs_seen_at", text(at)));
        document.put("pause", report.settings().pause());
        document.put(
                "synchronous_mode",
                ReportedState.synchronousMode(report.settings()).name().toLowerCase(Locale.ROOT));
        report.settings().otherSite().ifPresent(site -> document.put("standby_of", site.url()));
        report.lastView()
                .flatMap(ClusterView::failover)
                .filter(request -> request.scheduledAt().isPresent())
                .ifPresent(request -> document.put("scheduled_switchover", switchover(request)));
        report.lastView().ifPresent(view -> MaintenanceRunCodec.putProgress(document, view));
        leader().ifPresent(name -> document.put("lease", lease(name)));
        leader().flatMap(this::status)
                .flatMap(status -> status.document().matriarch())
                .flatMap(StatusDocument.Extension::backups)
                .ifPresent(backups -> document.put("backups", DocumentCodec.write(backups)));
        Map<String, Map<String, Object>> byName = new TreeMap<>();
        lost.stream()
                .filter(entry -> !isRemoved(entry.member()))
                .forEach(entry -> byName.put(entry.member().name(), lostMember(entry)));
        members.forEach((name, member) -> byName.put(name, member(member)));
        document.put("members", List.copyOf(byName.values()));
        document.put("changes", changes);
        return document;
    }

    private static Map<String, Object> switchover(FailoverRequest request) {
        Map<String, Object> document = new LinkedHashMap<>();
        request.scheduledAt().ifPresent(at -> document.put("at", IsoTime.text(at)));
        request.target().ifPresent(name -> document.put("to", name));
        return document;
    }

    private Optional<String> leader() {
        return members.keySet().stream()
                .filter(name -> leaseSecondsLeft(name).isPresent())
                .findFirst()
                .or(() -> report.lastView().flatMap(ClusterView::leader));
    }

    private Optional<Double> leaseSecondsLeft(String name) {
        return status(name).flatMap(status -> status.leaseSecondsLeft(now));
    }

    private Map<String, Object> lease(String holder) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("holder", holder);
        document.put("ttl", report.settings().ttl().toSeconds());
        leaseSecondsLeft(holder)
                .ifPresent(left -> document.put("seconds_left", Math.floor(left * 10) / 10));
        return document;
    }

    private boolean isRemoved(Member member) {
        return RemovedMembers.of(report.settings()).covers(member.name(), member.id());
    }

    private static Map<String, Object> lostMember(LostMembers.Lost lost) {
        Map<String, Object> document = published(lost.member());
        document.put("state", "lost");
        document.put("lost_at", text(lost.at()));
        return document;
    }

    private Map<String, Object> member(Member member) {
        Map<String, Object> document = published(member);
        Optional<MemberStatus> status = status(member.name());
        status.ifPresent(reported -> putStatus(document, reported));
        if (status.isEmpty() && member.hasOnlyPort()) {
            document.put("state", member.replicationState().orElse(member.state()));
        }
        upstream(member).ifPresent(name -> document.put("upstream", name));
        if (ReportedState.synchronousMode(report.settings()) != SynchronousMode.OFF
                && report.lastView().filter(v -> v.sync().isVoter(member.name())).isPresent()) {
            document.put("synchronous", true);
        }
        return document;
    }

    /** What the member key says. */
    private static Map<String, Object> published(Member member) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("name", member.name());
        document.put("role", member.role().map(Role::text).orElse("unknown"));
        document.put("state", "unreachable");
        member.site().ifPresent(site -> document.put("site", site));
        member.apiUrl().ifPresent(url -> document.put("api_url", url));
        ClusterDocument.address(member).ifPresent(at -> document.put("address", at.toString()));
        if (member.timeline() > 0) {
            document.put("timeline", member.timeline());
        }
        document.put("tags", member.tags().values());
        return document;
    }

    private void putStatus(Map<String, Object> document, MemberStatus status) {
        StatusDocument reported = status.document();
        document.put("state", reported.replicationState().or(reported::state).orElse("unknown"));
        status.role().ifPresent(role -> document.put("role", role.text()));
        document.remove("timeline");
        status.timeline().ifPresent(timeline -> document.put("timeline", timeline));
        status.position().ifPresent(position -> document.put("lsn", position.toString()));
        reported.xlog()
                .flatMap(StatusDocument.Wal::replayed)
                .flatMap(replayed -> leaderPosition().map(end -> Math.max(0, end.minus(replayed))))
                .ifPresent(lag -> document.put("replay_lag", lag));
        reported.matriarch()
                .flatMap(StatusDocument.Extension::action)
                .ifPresent(action -> document.put("action", action));
        reported.matriarch()
                .flatMap(StatusDocument.Extension::virtualIp)
                .ifPresent(address -> document.put("virtual_ip", address));
        reported.matriarchCopy().ifPresent(copy -> document.put(CopyProgress.KEY, copy.values()));
        if (reported.xlog().flatMap(StatusDocument.Wal::paused).orElse(false)) {
            document.put("replay_paused", true);
        }
        if (reported.pendingRestart()) {
            document.put("pending_restart", true);
        }
        if (reported.isPatroni()) {
            document.put("runs_patroni", true);
        }
    }

    /** The leader's current position, or the last one that it has published. */
    private Optional<Lsn> leaderPosition() {
        return leader().flatMap(this::status)
                .flatMap(MemberStatus::position)
                .or(() -> report.lastView().map(view -> view.status().optime()))
                .filter(position -> !position.isZero());
    }

    /**
     * The member from which this one streams. If it does not stream, the one that it should use.
     */
    private Optional<String> upstream(Member member) {
        String name = member.name();
        Optional<MemberStatus> status = status(name);
        if (leader().filter(name::equals).isPresent()
                || status.flatMap(MemberStatus::role).filter(Role.PRIMARY::equals).isPresent()) {
            return Optional.empty();
        }
        Optional<String> configured =
                member.tags()
                        .replicatefrom()
                        .filter(other -> !other.equals(name) && members.containsKey(other))
                        .or(this::leader);
        if (status.filter(it -> it.document().isStreaming()).isEmpty()) {
            return configured;
        }
        List<String> senders =
                members.keySet().stream()
                        .filter(statuses::containsKey)
                        .filter(other -> statuses.get(other).document().sendsWalTo(name))
                        .toList();
        // A former upstream can list the member until wal_sender_timeout has passed.
        return senders.isEmpty() || configured.filter(senders::contains).isPresent()
                ? configured
                : Optional.of(senders.get(0));
    }

    private Optional<MemberStatus> status(String name) {
        return Optional.ofNullable(statuses.get(name));
    }

    private static String text(Instant time) {
        return IsoTime.text(time.atOffset(ZoneOffset.UTC));
    }
}
