package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves out parameters that the installed server does not know, and values that it does not take:
 * it would refuse to start for one of them. The server's own program is the judge, so unit, range
 * and words are those of its version. Names with a dot belong to extensions, which are loaded
 * later, and pass.
 */
public final class UsableParameters {
    private static final Logger log = LoggerFactory.getLogger(UsableParameters.class);

    private final Supplier<Installation> installation;
    private String program = "";
    private Set<String> described = Set.of();
    private final Map<String, Boolean> asked = new HashMap<>();

    /** Name and value to the reason; empty text = it is taken. */
    private final Map<Map.Entry<String, String>, String> judged = new HashMap<>();

    public UsableParameters(Supplier<Installation> installation) {
        this.installation = installation;
    }

    synchronized Map<String, String> only(Map<String, String> values) {
        Map<String, String> usable = known(values);
        refused(usable)
                .forEach(
                        (name, why) -> {
                            log.error(
                                    "ignoring parameter \"{}\" because PostgreSQL would not start"
                                            + " with it: {}",
                                    name,
                                    why);
                            usable.remove(name);
                        });
        return usable;
    }

    /** Names of parameters to the reason why this server would not start with them. */
    public synchronized Map<String, String> refusals(Map<String, String> values) {
        Map<String, String> known = known(values);
        Map<String, String> refusals = new TreeMap<>(refused(known));
        values.keySet().stream()
                .filter(name -> !known.containsKey(name))
                .forEach(
                        name ->
                                refusals.put(
                                        name, "this PostgreSQL version has no such parameter"));
        return refusals;
    }

    private Map<String, String> refused(Map<String, String> values) {
        Map<String, String> unseen = new TreeMap<>(values);
        unseen.entrySet().removeIf(judged::containsKey);
        unseen.entrySet().removeIf(this::isNoText);
        // Mostly all are well, and one question is enough.
        Optional<String> all = unseen.isEmpty() ? Optional.empty() : verdict(unseen);
        if (all.isPresent()) {
            unseen.forEach(
                    (name, value) ->
                            (all.get().isEmpty() ? all : verdict(Map.of(name, value)))
                                    .ifPresent(why -> judged.put(Map.entry(name, value), why)));
        }
        Map<String, String> refused = new TreeMap<>();
        values.forEach(
                (name, value) -> {
                    String why = judged.getOrDefault(Map.entry(name, value), "");
                    if (!why.isEmpty()) {
                        refused.put(name, why);
                    }
                });
        return refused;
    }

    /** Neither a file nor a command line of the server can hold these. */
    private boolean isNoText(Map.Entry<String, String> one) {
        boolean noText =
                one.getValue().indexOf('\0') >= 0
                        || !StandardCharsets.UTF_8.newEncoder().canEncode(one.getValue());
        if (noText) {
            judged.put(
                    Map.entry(one.getKey(), one.getValue()),
                    "the value of parameter \"%s\" contains a NUL byte or invalid Unicode"
                            .formatted(one.getKey()));
        }
        return noText;
    }

    /** Why PostgreSQL refuses one of these; empty text if it accepts all, nothing if unknown. */
    private Optional<String> verdict(Map<String, String> values) {
        try {
            return ParameterTrial.refusal(
                            installation.get(), installation.get().tool("postgres"), values)
                    .or(() -> Optional.of(""));
        } catch (IOException e) {
            log.warn("could not validate the PostgreSQL parameters: {}", ErrorText.of(e));
            return Optional.empty();
        }
    }

    private Map<String, String> known(Map<String, String> values) {
        describe();
        Map<String, String> known = new TreeMap<>();
        values.forEach(
                (name, value) -> {
                    if (name.contains(".") || knows(name.toLowerCase(Locale.ROOT))) {
                        known.put(name, value);
                    } else {
                        log.warn(
                                "Removing unexpected parameter={} value={} from the config",
                                name,
                                value);
                    }
                });
        return known;
    }

    /** Once for each installation; a failure leaves everything in. */
    private void describe() {
        String now =
                installation.get().tool("postgres")
                        + " of "
                        + installation.get().directory().major();
        if (now.equals(program)) {
            return;
        }
        asked.clear();
        judged.clear();
        described = Set.of();
        try {
            Commands.Result result =
                    installation.get().runTool("postgres", List.of("--describe-config"));
            if (result.ok()) {
                Set<String> names = new HashSet<>();
                result.output()
                        .lines()
                        .map(line -> line.split("\t")[0].toLowerCase(Locale.ROOT))
                        .forEach(names::add);
                described = names;
                program = now;
            }
        } catch (IOException e) {
            log.warn(
                    "could not list parameters with postgres --describe-config: {}",
                    ErrorText.of(e));
        }
    }

    private boolean knows(String name) {
        return described.isEmpty()
                || described.contains(name)
                || asked.computeIfAbsent(name, this::ask);
    }

    /** The list omits developers' parameters; the server can be asked for one by name. */
    private boolean ask(String name) {
        try {
            Commands.Result result =
                    installation
                            .get()
                            .runTool(
                                    "postgres",
                                    List.of(
                                            "-D",
                                            installation.get().config().dataDir(),
                                            "--config-file=/dev/null",
                                            "-C",
                                            name,
                                            "--lc_messages=C"));
            return result.ok() || !result.output().contains("unrecognized configuration parameter");
        } catch (IOException e) {
            log.warn("could not validate parameter \"{}\": {}", name, ErrorText.of(e));
            return true;
        }
    }
}
