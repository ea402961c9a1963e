package io.matriarch.cli.view;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.terminal.Format;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.api.ClusterMember;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.CopyProgress;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.ScheduledRestart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rows of {@code list} and {@code topology}. A value is text, a number or, for tags in JSON and
 * YAML, a map. An empty cell is empty text.
 *
 * @param columns in order; every row has each of them
 */
record MemberRows(List<String> columns, List<Map<String, Object>> rows) {
    static final String CLUSTER = "Cluster";
    private static final String MEMBER = "Member";
    private static final String SITE = "Site";

    /** Patroni has no such column, so it is shown only during a base backup. */
    private static final String COPY = "Copy";

    private static final int POSTGRES_PORT = 5432;
    private static final int LONGEST_REASON = 50;
    private static final double MEGABYTE = 1048576;
    private static final List<String> ALWAYS =
            List.of(
                    CLUSTER,
                    MEMBER,
                    "Host",
                    "Role",
                    "State",
                    "TL",
                    "Receive LSN",
                    "Receive Lag",
                    "Replay LSN",
                    "Replay Lag");
    private static final List<String> IF_USED =
            List.of("Pending restart", "Pending restart reason", "Scheduled restart", "Tags", COPY);

    /**
     * @param extended also shows the unused columns
     */
    static MemberRows of(
            ClusterPicture picture, List<ClusterMember> members, boolean extended, Format format) {
        List<Topology.Node> nodes =
                format == Format.TOPOLOGY
                        ? Topology.of(members)
                        : members.stream()
                                .map(it -> new Topology.Node(it, it.key().name()))
                                .toList();
        boolean ports = needsPorts(members);
        List<Map<String, Object>> rows =
                nodes.stream().map(node -> cells(picture, node, ports, format)).toList();
        List<String> columns = new ArrayList<>(ALWAYS);
        if (sites(members).size() > 1) {
            columns.add(columns.indexOf(MEMBER), SITE);
        }
        for (String column : IF_USED) {
            boolean used = rows.stream().anyMatch(row -> !row.get(column).equals(""));
            if (used || extended && !column.equals(COPY)) {
                columns.add(column);
            }
        }
        rows.forEach(row -> row.keySet().retainAll(columns));
        return new MemberRows(columns, rows);
    }

    /** The different sites of these members. Empty text stands for no site. */
    static List<String> sites(List<ClusterMember> members) {
        return members.stream().map(member -> member.key().site().orElse("")).distinct().toList();
    }

    private static boolean needsPorts(List<ClusterMember> members) {
        Set<String> hosts = new HashSet<>();
        return members.stream()
                .flatMap(member -> ClusterDocument.address(member.key()).stream())
                .anyMatch(address -> address.port() != POSTGRES_PORT || !hosts.add(address.host()));
    }

    private static Map<String, Object> cells(
            ClusterPicture picture, Topology.Node node, boolean ports, Format format) {
        ClusterMember member = node.member();
        Member key = member.key();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put(CLUSTER, picture.cluster());
        row.put(SITE, key.site().orElse(""));
        row.put(MEMBER, node.label());
        row.put("Host", ClusterDocument.address(key).map(it -> host(it, ports)).orElse(""));
        row.put("Role", title(member.role()));
        row.put("State", member.state());
        row.put("TL", key.timeline() == 0 ? "" : key.timeline());
        // Patroni before 4.1 publishes one position only, whose meaning depends on the state.
        boolean single = key.received().isEmpty() && key.replayed().isEmpty();
        boolean streaming = member.state().equals("streaming");
        putPosition(row, "Receive", member, single && streaming ? key.position() : key.received());
        putPosition(row, "Replay", member, single && !streaming ? key.position() : key.replayed());
        boolean pending = !key.pendingRestart().isEmpty() || picture.isRestartPending(key.name());
        row.put("Pending restart", pending ? "*" : "");
        row.put("Pending restart reason", pendingReason(key, format));
        row.put("Scheduled restart", key.scheduledRestart().map(MemberRows::schedule).orElse(""));
        row.put("Tags", key.tags().values().isEmpty() ? "" : tags(key.tags().values(), format));
        row.put(COPY, key.copy().map(CopyProgress::text).orElse(""));
        return row;
    }

    private static String host(HostPort address, boolean withPort) {
        String host = address.host();
        return withPort
                ? (host.contains(":") ? "[" + host + "]" : host) + ":" + address.port()
                : host;
    }

    /** {@code sync_standby} becomes {@code Sync Standby}. */
    private static String title(String role) {
        return Arrays.stream(role.split("_"))
                .map(word -> word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1))
                .collect(Collectors.joining(" "));
    }

    private static void putPosition(
            Map<String, Object> row, String kind, ClusterMember member, Optional<Lsn> lsn) {
        Optional<Object> megabytes = lsn.map(it -> (long) Math.rint(member.lag(it) / MEGABYTE));
        row.put(kind + " LSN", member.isLeader() ? "" : lsn.map(Lsn::toString).orElse("unknown"));
        row.put(kind + " Lag", member.isLeader() ? "" : megabytes.orElse(""));
    }

    private static String pendingReason(Member member, Format format) {
        return member.pendingRestart().entrySet().stream()
                .map(reason -> reasonLine(reason.getKey(), reason.getValue(), format))
                .collect(Collectors.joining("\n"));
    }

    private static String reasonLine(String parameter, PendingChange change, Format format) {
        String line = parameter + ": " + change.oldValue() + "->" + change.newValue();
        return format.isBox() && line.length() > LONGEST_REASON
                ? parameter + ": [hidden - too long]"
                : line;
    }

    private static String schedule(ScheduledRestart restart) {
        Object version = restart.filters().get("postgres_version");
        return IsoTime.text(restart.at()) + (version == null ? "" : " if version < " + version);
    }

    private static Object tags(Map<String, Object> tags, Format format) {
        return switch (format) {
            case PRETTY -> YamlText.block(tags).strip();
            case TSV, TOPOLOGY -> YamlText.flow(tags);
            case JSON, YAML, YML -> tags;
        };
    }
}
