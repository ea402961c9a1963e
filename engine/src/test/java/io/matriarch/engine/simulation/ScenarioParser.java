package io.matriarch.engine.simulation;

import static io.matriarch.engine.simulation.ScenarioText.expected;

import io.matriarch.engine.simulation.FaultKind.Parameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the text of a scenario file. */
final class ScenarioParser {

    private static final List<String> TIMEOUTS = List.of("ttl", "loop_wait", "retry_timeout");

    private final List<ClusterSetup.Member> members = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> given = new HashSet<>();
    private final Set<String> backups = new HashSet<>();
    private List<String> ending = List.of();
    private StoreKind dcs = StoreKind.ETCD;
    private Timing config = config("");
    private long writeRate = ClusterSetup.USUAL_WRITE_RATE;
    private boolean clockDrift;
    private boolean walArchive;
    private boolean ctlMembers;
    private long noise = 1;
    private Duration latest = Duration.ZERO;

    private ScenarioParser() {}

    /**
     * @throws IllegalArgumentException with the file, the line and what was expected there
     */
    static Scenario parse(String file, String text) {
        ScenarioParser parser = new ScenarioParser();
        int number = 0;
        try {
            for (String line : text.lines().toList()) {
                number++;
                parser.read(String.join(" ", ScenarioText.words(line.replaceAll("#.*", ""))));
            }
            return parser.finish();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    file + ":" + Math.max(1, number) + ": " + e.getMessage(), e);
        }
    }

    private void read(String line) {
        if (line.isEmpty()) {
            return;
        }
        if (hasEnded()) {
            throw expected("nothing after " + FaultKinds.END, line);
        }
        String keyword = line.split(" ")[0];
        String value = line.substring(keyword.length()).strip();
        if (!steps.isEmpty() || Set.of("at", "after", "when").contains(keyword)) {
            addStep(Step.parse(line));
        } else if (keyword.equals("member")) {
            addMember(value);
        } else if (given.add(keyword)) {
            set(keyword, value);
        } else {
            throw expected("only one \"" + keyword + "\" line", line);
        }
    }

    private void set(String keyword, String value) {
        switch (keyword) {
            case "ends-with" -> ending = ending(value);
            case "dcs" -> dcs = constant(StoreKind.values(), value);
            case "config" -> config = config(value);
            case "write-rate" ->
                    writeRate = Long.parseLong(matching("\\d{1,9}", "bytes per second", value));
            case "clock-drift" -> clockDrift = matching("on|off", "on or off", value).equals("on");
            case "wal-archive" -> walArchive = matching("on|off", "on or off", value).equals("on");
            case "ctl-members" -> ctlMembers = matching("on|off", "on or off", value).equals("on");
            case "noise" -> noise = Long.parseLong(matching("\\d{1,18}", "a number", value));
            default ->
                    throw expected(
                            "one of ends-with, dcs, config, write-rate, clock-drift, wal-archive, ctl-members, noise, member, at, after, when",
                            keyword);
        }
    }

    private void addMember(String value) {
        List<String> words = List.of(value.split(" "));
        String name = matching("[a-z][a-z0-9]*", "a member name, such as a or node1", words.get(0));
        if (name.equals(Step.PRIMARY) || names().contains(name)) {
            throw expected("a member name that is not in use", name);
        }
        Duration start = Duration.ZERO;
        Optional<String> site = Optional.empty();
        List<ClusterSetup.Option> options = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            if (word.startsWith("start=")) {
                start = ScenarioText.seconds(word.substring("start=".length()));
            } else if (word.matches("site=\\w+")) {
                site = Optional.of(word.substring("site=".length()));
            } else {
                options.add(constant(ClusterSetup.Option.values(), word));
            }
        }
        members.add(new ClusterSetup.Member(name, start, options, site));
    }

    private void addStep(Step step) {
        if (members.isEmpty()) {
            throw expected("a member line before the first step", step.toString());
        }
        if (step.trigger() instanceof Trigger.When when) {
            requireMember(when.member());
        } else if (step.trigger() instanceof Trigger.At at) {
            if (at.time().compareTo(latest) < 0) {
                throw expected(ScenarioText.seconds(latest) + " or later", at.toString());
            }
            latest = at.time();
        }
        step.arguments(Parameter.MEMBER).stream()
                .filter(name -> !name.equals(Step.PRIMARY))
                .forEach(this::requireMember);
        if (step.kind().name().equals("promote-restored-copy") && !walArchive) {
            throw expected("\"wal-archive on\" before this step", step.toString());
        }
        step.arguments(Parameter.SECONDS).forEach(ScenarioText::seconds);
        step.arguments(Parameter.MEGABYTES).forEach(ScenarioText::megabytes);
        ScenarioText.settings(step.arguments(Parameter.SETTINGS))
                .forEach(ScenarioParser::requireEditable);
        backups.addAll(step.arguments(Parameter.NEW_BACKUP));
        for (String backup : step.arguments(Parameter.BACKUP)) {
            if (!backups.contains(backup)) {
                throw expected("the name of an earlier backup", backup);
            }
        }
        steps.add(step);
    }

    private static void requireEditable(String setting, Object value) {
        if (setting.equals("primary_start_timeout")) {
            throw expected("a setting that the simulator can change at run time", setting);
        }
        if (TIMEOUTS.contains(setting) && !(value instanceof Integer)) {
            throw expected("a number for " + setting, value.toString());
        }
    }

    private Scenario finish() {
        if (!hasEnded()) {
            throw new IllegalArgumentException(
                    "expected a last step such as \"after 60s: " + FaultKinds.END + "\"");
        }
        ClusterSetup setup =
                new ClusterSetup(
                        dcs, config, writeRate, clockDrift, walArchive, ctlMembers, noise, members);
        return new Scenario(ending, setup, steps);
    }

    private boolean hasEnded() {
        return !steps.isEmpty() && steps.get(steps.size() - 1).isEnd();
    }

    private List<String> names() {
        return members.stream().map(ClusterSetup.Member::name).toList();
    }

    private void requireMember(String name) {
        if (!names().contains(name)) {
            throw expected("a member, " + ScenarioText.oneOf(names()), name);
        }
    }

    private static List<String> ending(String value) {
        List<String> known = new ArrayList<>(List.of(Scenario.SET_BACK));
        Stream.of(Assumption.values()).forEach(it -> known.add(it.name()));
        Stream.of(OperatorCause.values()).forEach(it -> known.add(it.name()));
        for (String word : ScenarioText.words(value)) {
            if (!known.contains(word)) {
                throw expected(ScenarioText.oneOf(known), word);
            }
        }
        return ScenarioText.words(value);
    }

    private static Timing config(String value) {
        Map<String, Object> settings = ScenarioText.settings(ScenarioText.words(value));
        int ttl = takeSeconds(settings, "ttl", 30);
        int loopWait = takeSeconds(settings, "loop_wait", 10);
        int retryTimeout = takeSeconds(settings, "retry_timeout", 10);
        int startTimeout = takeSeconds(settings, "primary_start_timeout", 300);
        return new Timing(ttl, loopWait, retryTimeout, startTimeout, settings);
    }

    private static int takeSeconds(Map<String, Object> settings, String name, int byDefault) {
        String value = settings.getOrDefault(name, byDefault).toString();
        settings.remove(name);
        return Integer.parseInt(matching("\\d{1,9}", "a number for " + name, value));
    }

    private static String matching(String pattern, String what, String value) {
        if (!value.matches(pattern)) {
            throw expected(what, value);
        }
        return value;
    }

    private static <T extends Enum<T>> T constant(T[] constants, String word) {
        List<String> words = Stream.of(constants).map(ClusterSetup::word).toList();
        if (!words.contains(word)) {
            throw expected(ScenarioText.oneOf(words), word);
        }
        return constants[words.indexOf(word)];
    }
}
