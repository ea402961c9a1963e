package io.matriarch.engine.port;

import io.matriarch.engine.model.HostDefect;
import java.util.Optional;

/**
 * What a host has of the cluster's virtual IP address. No decision depends on this.
 *
 * @param present one of the host's interfaces has the address
 */
public record VirtualIpState(String address, boolean present) {
    /** A primary that starts or stops may have the address or not. */
    public Optional<Fault> fault(LocalState server) {
        Optional<String> serviceError =
                server.defects().stream()
                        .filter(HostDefect::concernsVirtualIp)
                        .map(HostDefect::error)
                        .findFirst();
        String evidence =
                (present ? "an interface has " : "no interface has ")
                        + address
                        + serviceError.map("; "::concat).orElse("");
        boolean mayBePrimary =
                server.takesWrites() || server.postmasterAlive() && !server.standbyConfigured();
        if (server.takesWrites() && !present) {
            return Optional.of(Fault.of(Fault.Kind.MISSING_VIRTUAL_IP, evidence));
        }
        if (!mayBePrimary && present) {
            return Optional.of(Fault.of(Fault.Kind.MISPLACED_VIRTUAL_IP, evidence));
        }
        return serviceError.map(error -> Fault.of(Fault.Kind.STOPPED_VIRTUAL_IP_SERVICE, error));
    }
}
