package io.matriarch.engine.host;

import java.util.Map;
import java.util.Optional;

/** The requests for {@code virtual_ip}. */
public sealed interface VirtualIpRequest extends HostRequest {
    record InspectAddress(Optional<String> address) implements VirtualIpRequest {}

    /** Asks the network which device has the address. */
    record FindNeighbor(String address, String device) implements VirtualIpRequest {}

    /** Reports nothing on the host that has the address. */
    record Connect(String address, long port) implements VirtualIpRequest {}

    /**
     * @param files the contents by their absolute paths
     */
    record InstallAddress(String address, Map<String, String> files)
            implements VirtualIpRequest, Change {}

    record RemoveAddress() implements VirtualIpRequest, Change {}
}
