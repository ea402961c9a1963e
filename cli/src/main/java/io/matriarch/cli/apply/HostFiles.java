package io.matriarch.cli.apply;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostProtocol;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files and systemd units of one feature on one host. All maps have absolute paths as keys.
 *
 * @param wanted the contents; empty if the host must have none of the files
 * @param present the checksums of the files that the host has
 * @param installed the checksums at the end of the last installation; empty if that was interrupted
 */
record HostFiles(
        Map<String, String> wanted, Map<String, String> present, Map<String, String> installed) {

    static HostFiles of(Map<String, String> wanted, Map<String, String> facts) {
        return new HostFiles(
                wanted,
                checksums(Fact.CHECKSUMS.in(facts)),
                checksums(Fact.INSTALLED_CHECKSUMS.in(facts)));
    }

    private static Map<String, String> checksums(String listing) {
        return listing.lines()
                .map(line -> line.split(" {2}", 2))
                .collect(Collectors.toMap(line -> line[1], line -> line[0]));
    }

    boolean exist() {
        return !present.isEmpty();
    }

    boolean areCurrent() {
        return changes().isEmpty() && present.equals(installed);
    }

    /** The paths of the files to create, replace or delete. */
    List<String> changes() {
        return Stream.concat(wanted.keySet().stream(), present.keySet().stream())
                .distinct()
                .filter(
                        it ->
                                !wanted.containsKey(it)
                                        || !HostProtocol.checksum(wanted.get(it))
                                                .equals(present.get(it)))
                .sorted()
                .toList();
    }

    /** The changes that would undo a manual edit. */
    List<String> edits() {
        return changes().stream()
                .filter(it -> installed.containsKey(it) && present.containsKey(it))
                .filter(it -> !installed.get(it).equals(present.get(it)))
                .toList();
    }

    /** Shows no secret. */
    @Override
    public String toString() {
        return wanted.keySet().toString();
    }
}
