package io.matriarch.cli.apply;

import io.matriarch.cli.generate.KeepalivedService;
import io.matriarch.engine.host.Fact;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the agent has found on a host. */
record VirtualIpHost(Map<String, String> facts) {
    /** A route to a network, without a gateway. */
    private static final Pattern DIRECT =
            Pattern.compile("(?m)^([\\da-f.:]+)/(\\d+) dev ([\\w.-]+)( |$)");

    String get(Fact fact) {
        return fact.in(facts);
    }

    boolean has(Fact fact) {
        return !get(fact).isEmpty();
    }

    /** The address that the installed service manages. */
    Optional<String> installedAddress() {
        return KeepalivedService.addressIn(get(Fact.UNIT));
    }

    boolean runs(KeepalivedService service) {
        return has(Fact.RUNNING) && HostFiles.of(service.files(), facts).areCurrent();
    }

    boolean hasFiles() {
        return HostFiles.of(Map.of(), facts).exist();
    }

    /** Why the running service cannot add the address, as a message about that member. */
    Optional<String> serviceError(String member) {
        return Optional.of(get(Fact.SERVICE_ERROR))
                .filter(error -> !error.isEmpty())
                .map(error -> member + " cannot take the virtual IP address: " + error);
    }

    /** The interface in the smallest network that contains the address. */
    Optional<String> device() {
        return DIRECT.matcher(get(Fact.ROUTES))
                .results()
                .max(Comparator.comparing(route -> Integer.valueOf(route.group(2))))
                .map(route -> route.group(3));
    }

    /** The first addresses of the networks that contain the address. */
    List<String> networks() {
        return DIRECT.matcher(get(Fact.ROUTES)).results().map(it -> it.group(1)).toList();
    }

    /**
     * @param type of a route in the kernel's table of the host's own addresses
     */
    boolean hasAddressAs(String type) {
        return get(Fact.OWN_ROUTES).lines().anyMatch(route -> route.startsWith(type + " "));
    }
}
