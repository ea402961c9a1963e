package io.matriarch.engine.shell;

import io.matriarch.engine.config.LocalConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.value.HostPort;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the other members that the local configuration names. No host name is resolved. */
final class ConfiguredMembers {
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    private ConfiguredMembers() {}

    /** Maps a label for log messages to the URL at which the member is probed. */
    static Map<String, String> of(LocalConfig config) {
        Map<String, String> members = new LinkedHashMap<>();
        for (String address : config.ctl().members()) {
            String url = address.contains("://") ? address : "http://" + address;
            if (!isOwn(url, config.restapi().orElseThrow())) {
                members.put(address + " (ctl.members)", url);
            }
        }
        if (config.dcs().name().equals("raft")) {
            // A partner's REST address is not known, and a witness has none.
            for (String address : config.dcs().list("partner_addrs")) {
                members.put(address + " (raft.partner_addrs)", "tcp://" + address);
            }
        }
        return Collections.unmodifiableMap(members);
    }

    private static boolean isOwn(String url, RestApiConfig restapi) {
        HostPort address;
        try {
            address = HostPort.ofUrl(url, url.startsWith("https://") ? 443 : 80);
        } catch (IllegalArgumentException e) {
            // It may be meant for a member that has data. The probe logs that it is invalid.
            return false;
        }
        HostPort listen = restapi.listen();
        boolean viaLoopback =
                LOOPBACK.contains(address.host())
                        && address.port() == listen.port()
                        && (listen.isEveryAddress() || LOOPBACK.contains(listen.host()));
        return viaLoopback || isSame(address, listen) || isSame(address, restapi.connectAddress());
    }

    private static boolean isSame(HostPort a, HostPort b) {
        return a.port() == b.port() && a.host().equalsIgnoreCase(b.host());
    }
}
