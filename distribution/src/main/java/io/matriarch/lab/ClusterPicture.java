package io.matriarch.lab;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What {@code GET /cluster} of some member told.
 *
 * @param rows one a member
 */
public record ClusterPicture(List<Row> rows) {
    public static final ClusterPicture NOTHING = new ClusterPicture(List.of());

    /**
     * @param lag bytes behind the leader, as text
     */
    public record Row(
            String name,
            String role,
            String state,
            String host,
            int port,
            String timeline,
            String lag) {
        /** The role as {@code matriarchctl list} spells it, such as {@code Sync Standby}. */
        public String roleTitle() {
            return Arrays.stream(role.split("_"))
                    .filter(word -> !word.isEmpty())
                    .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                    .collect(Collectors.joining(" "));
        }

        public boolean leads() {
            return role.equals("leader") && state.equals("running");
        }

        public boolean follows() {
            return !role.equals("leader") && state.equals("streaming");
        }
    }

    public Optional<String> leader() {
        return rows.stream().filter(Row::leads).map(Row::name).findFirst();
    }

    /** A streaming standby that commits wait for. */
    public Optional<String> synchronousStandby() {
        return rows.stream()
                .filter(row -> row.role().equals("sync_standby") && row.follows())
                .map(Row::name)
                .findFirst();
    }

    /** Who leads a cluster that follows another site, and streams from there. */
    public Optional<String> standbyLeader() {
        return rows.stream()
                .filter(row -> row.role().equals("standby_leader") && row.follows())
                .map(Row::name)
                .findFirst();
    }

    /** A standby leader streams from another site, and everybody else from it. */
    public boolean followsWhole(int members) {
        return rows.size() == members
                && standbyLeader().isPresent()
                && rows.stream().allMatch(Row::follows);
    }

    /** A leader runs, everybody else streams from it, and all are on one timeline. */
    public boolean isWhole(int members) {
        return rows.size() == members
                && rows.stream().filter(Row::leads).count() == 1
                && rows.stream().filter(Row::follows).count() == members - 1
                && rows.stream().map(Row::timeline).distinct().count() == 1;
    }

    /** The member table: a header and one line for each member. */
    public String table() {
        TextTable table = new TextTable(4, "Member", "Host", "Role", "State", "TL", "Lag in bytes");
        for (Row row : rows) {
            table.add(
                    row.name(),
                    row.host().isEmpty() ? "" : row.host() + ":" + row.port(),
                    row.roleTitle(),
                    row.state(),
                    row.timeline(),
                    row.lag());
        }
        return table.text();
    }
}
