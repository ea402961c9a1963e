package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** When a step of a scenario happens. A step never happens before the step above it. */
sealed interface Trigger {
    /** Reads {@code at 30s}, {@code after 2s} or {@code when b is primary}. */
    static Trigger parse(String text) {
        Matcher time = Pattern.compile("(at|after) (\\S+)").matcher(text);
        if (time.matches()) {
            Duration seconds = ScenarioText.seconds(time.group(2));
            return time.group(1).equals("at") ? new At(seconds) : new After(seconds);
        }
        Matcher when = Pattern.compile("when (\\S+) is (.+)").matcher(text);
        if (!when.matches()) {
            throw ScenarioText.expected("\"at 30s\", \"after 2s\" or \"when a is primary\"", text);
        }
        if (!When.STATES.containsKey(when.group(2))) {
            throw ScenarioText.expected(ScenarioText.oneOf(When.STATES.keySet()), when.group(2));
        }
        return new When(when.group(1), when.group(2));
    }

    /** At this time since the start of the run, as the trace shows it. */
    record At(Duration time) implements Trigger {
        @Override
        public String toString() {
            return "at " + ScenarioText.seconds(time);
        }
    }

    /** This long after the previous step. */
    record After(Duration delay) implements Trigger {
        @Override
        public String toString() {
            return "after " + ScenarioText.seconds(delay);
        }
    }

    /** As soon as the member is in this state. */
    record When(String member, String state) implements Trigger {
        static final Map<String, BiPredicate<Cluster, Node>> STATES =
                new TreeMap<>(
                        Map.of(
                                "leader", When::isLeader,
                                "primary", (all, node) -> isIn(node, Server.Phase.PRIMARY),
                                "standby", (all, node) -> isIn(node, Server.Phase.STANDBY),
                                "streaming", (all, node) -> node.server().isStreaming(),
                                "listed", When::isListed,
                                "down", (all, node) -> isIn(node, Server.Phase.DOWN)));

        static {
            for (HandoverStep step : HandoverStep.values()) {
                STATES.put(ClusterSetup.word(step), (all, node) -> node.isAt(step));
            }
        }

        boolean holds(Cluster cluster) {
            return STATES.get(state).test(cluster, cluster.find(member).orElseThrow());
        }

        private static boolean isLeader(Cluster cluster, Node node) {
            return cluster.store().holder().filter(node.name()::equals).isPresent();
        }

        private static boolean isListed(Cluster cluster, Node node) {
            return ClusterCodec.view(cluster.store().snapshot()).sync().isVoter(node.name());
        }

        private static boolean isIn(Node node, Server.Phase phase) {
            return node.server().phase() == phase;
        }

        @Override
        public String toString() {
            return "when " + member + " is " + state;
        }
    }
}
