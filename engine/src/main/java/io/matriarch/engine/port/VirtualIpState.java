package io.matriarch.engine.port;

import java.util.Optional;

/**
 * What a host has of the cluster's virtual IP address. No decision depends on this.
 *
 * @param present one of the host's interfaces has the address
 * @param serviceDown the member can become the primary, but the service that adds the address does
 *     not run
 */
public record VirtualIpState(String address, boolean present, boolean serviceDown) {
    /** A primary that starts or stops may have the address or not. */
    public Optional<Fault> fault(LocalState server) {
        String evidence =
                (present ? "an interface has " : "no interface has ")
                        + address
                        + (serviceDown ? "; the service matriarch-virtual-ip is not running" : "");
        boolean mayBePrimary =
                server.takesWrites() || server.postmasterAlive() && !server.standbyConfigured();
        if (server.takesWrites() && !present) {
            return Optional.of(Fault.of(Fault.Kind.MISSING_VIRTUAL_IP, evidence));
        }
        if (!mayBePrimary && present) {
            return Optional.of(Fault.of(Fault.Kind.MISPLACED_VIRTUAL_IP, evidence));
        }
        return Optional.of(Fault.of(Fault.Kind.STOPPED_VIRTUAL_IP_SERVICE, evidence))
                .filter(any -> serviceDown);
    }
}
