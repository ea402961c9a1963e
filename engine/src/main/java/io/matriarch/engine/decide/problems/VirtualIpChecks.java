package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.ProblemCode;

/** The problems of the virtual IP address on a member's host. */
final class VirtualIpChecks {
    private static final String REPAIR =
            "if the service matriarch-virtual-ip is stopped or hangs, run \"matriarchctl apply\"; otherwise repair the interface or keepalived on %s, and the service recovers by itself";
    private static final String LOG = "journalctl -u matriarch-virtual-ip";

    private VirtualIpChecks() {}

    static Finding missing(String member) {
        return Finding.of(
                        ProblemCode.VIRTUAL_IP_MISSING,
                        "the primary %s lacks the virtual IP address, so clients cannot connect"
                                .formatted(member))
                .critical()
                .withRemedy(REPAIR.formatted(member) + "; or switch over to a healthy member", LOG);
    }

    static Finding misplaced(String member) {
        return Finding.of(
                        ProblemCode.VIRTUAL_IP_MISPLACED,
                        "%s has the virtual IP address, but is not the primary".formatted(member))
                .critical()
                .withRemedy(
                        "on %s, stop any other program that adds the address, and restart this service, which removes it"
                                .formatted(member),
                        "systemctl restart matriarch-virtual-ip");
    }

    static Finding serviceDown(String member) {
        return Finding.of(
                        ProblemCode.VIRTUAL_IP_SERVICE_DOWN,
                        "%s would not get the virtual IP address in a failover".formatted(member))
                .withRemedy(REPAIR.formatted(member), LOG);
    }
}
