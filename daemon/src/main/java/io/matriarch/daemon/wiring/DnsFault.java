package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.Fault;
import io.matriarch.spi.net.Resolution;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the failing lookups of this daemon as a fault. */
final class DnsFault {
    private DnsFault() {}

    /**
     * @param failures by host name
     */
    static Optional<Fault> of(Map<String, Resolution> failures) {
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        Fault.Kind kind =
                failures.values().stream().allMatch(it -> it.fallback().isPresent())
                        ? Fault.Kind.DNS_WITH_LAST_ADDRESSES
                        : Fault.Kind.DNS_WITHOUT_ADDRESS;
        String evidence =
                failures.entrySet().stream()
                        .map(it -> it.getValue().describe(it.getKey()))
                        .collect(Collectors.joining(", "));
        return Optional.of(Fault.of(kind, evidence));
    }
}
