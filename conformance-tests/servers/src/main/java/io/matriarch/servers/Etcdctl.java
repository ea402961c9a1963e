package io.matriarch.servers;

import io.matriarch.conformance.server.Programs;
import java.util.ArrayList;
import java.util.List;

/** Runs etcdctl. Its methods throw {@link IllegalStateException} if the command fails. */
final class Etcdctl {
    private final List<String> options;

    /**
     * @param endpoints client URLs, separated by commas
     * @param options for every command, whose own arguments can override them
     */
    Etcdctl(String endpoints, String... options) {
        this.options = new ArrayList<>(List.of("--endpoints=" + endpoints));
        this.options.addAll(List.of(options));
    }

    /** Returns the command's output. */
    String run(String... arguments) {
        return runWithInput("", arguments);
    }

    String runWithInput(String input, String... arguments) {
        EtcdCluster.assumeInstalled("etcdctl");
        List<String> command = new ArrayList<>(List.of("env", "ETCDCTL_API=3", "etcdctl"));
        command.addAll(options);
        command.addAll(List.of(arguments));
        return Programs.run(command, input);
    }

    /** Returns false instead of throwing if the command fails. */
    boolean succeeds(String... arguments) {
        try {
            run(arguments);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
