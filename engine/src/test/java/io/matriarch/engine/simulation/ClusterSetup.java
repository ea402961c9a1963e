package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a scenario.
 *
 * @param writeRate bytes of WAL per second that clients write
 * @param clockDrift whether the clocks of the daemons run up to 1 % off
 * @param walArchive whether the members archive their WAL and have a restore_command
 * @param ctlMembers whether each member has the addresses of the others in {@code ctl.members}
 * @param noise the seed of all latencies and durations
 */
record ClusterSetup(
        StoreKind dcs,
        Timing config,
        long writeRate,
        boolean clockDrift,
        boolean walArchive,
        boolean ctlMembers,
        long noise,
        List<Member> members) {
    static final long USUAL_WRITE_RATE = 40_000;

    /** What is special about a member. */
    enum Option {
        NOFAILOVER,
        PATRONI,
        NO_GUARDIAN,
        /** Its data directory belongs to another cluster. */
        FOREIGN_DATA
    }

    /**
     * @param start when its daemon starts
     */
    record Member(String name, Duration start, List<Option> options, Optional<String> site) {
        @Override
        public String toString() {
            List<String> words = new ArrayList<>(List.of("member", name));
            words.add("start=" + ScenarioText.seconds(start));
            site.ifPresent(it -> words.add("site=" + it));
            options.forEach(option -> words.add(word(option)));
            return String.join(" ", words);
        }
    }

    /** How a scenario file spells the constant. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Adds the members to an empty cluster, and schedules the start of their daemons. */
    void populate(Cluster cluster) {
        for (Member member : members) {
            List<Option> options = member.options();
            Tags tags =
                    options.contains(Option.NOFAILOVER)
                            ? new Tags(Map.of("nofailover", true))
                            : Tags.NONE;
            Node node = cluster.add(member.name(), tags, config.document(false));
            member.site().ifPresent(node::placeIn);
            if (walArchive) {
                node.server().useArchive(cluster.fleet().archive());
            }
            if (options.contains(Option.PATRONI)) {
                node.runPeer();
            }
            if (options.contains(Option.NO_GUARDIAN)) {
                node.guardian().remove();
            }
            if (options.contains(Option.FOREIGN_DATA)) {
                node.server().adopt(cluster.fleet().newSystemId());
            }
            cluster.world().after(member.start(), node::startDaemon);
        }
        if (ctlMembers) {
            cluster.nodes().forEach(Node::configureMembers);
        }
    }

    List<String> lines() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("ttl", config.ttl());
        settings.put("loop_wait", config.loopWait());
        settings.put("retry_timeout", config.retryTimeout());
        settings.put("primary_start_timeout", config.primaryStartTimeout());
        settings.putAll(config.more());
        List<String> lines = new ArrayList<>();
        lines.add("dcs " + word(dcs));
        lines.add("config " + ScenarioText.settings(settings));
        lines.add("write-rate " + writeRate);
        lines.add("clock-drift " + (clockDrift ? "on" : "off"));
        if (walArchive) {
            lines.add("wal-archive on");
        }
        if (ctlMembers) {
            lines.add("ctl-members on");
        }
        lines.add("noise " + noise);
        members.forEach(member -> lines.add(member.toString()));
        return lines;
    }
}
