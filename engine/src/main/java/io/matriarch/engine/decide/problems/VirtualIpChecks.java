package io.matriarch.engine.decide.problems;

import io.matriarch.engine.model.ProblemCode;

/** The problems of the virtual IP address on a member's host. */
final class VirtualIpChecks {
    private static final String START =
            "run \"matriarchctl apply\", which starts the service matriarch-virtual-ip; if that does not help, read its log on %s";
    private static final String LOG = "journalctl -u matriarch-virtual-ip";

    private VirtualIpChecks() {}

    static Finding missing(String member) {
        return Finding.of(
                        ProblemCode.VIRTUAL_IP_MISSING,
                        "the primary %s lacks the virtual IP address, so clients cannot connect"
                                .formatted(member))
                .critical()
                .withRemedy(START.formatted(member), LOG);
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
                .withRemedy(START.formatted(member), LOG);
    }
}
