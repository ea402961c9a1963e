package io.matriarch.cli.generate;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files of the service {@code matriarch-virtual-ip} on one host. They name no other member and
 * no interface, so they stay right when those change.
 *
 * @param dataDir of the host's PostgreSQL
 */
public record KeepalivedService(VirtualIp ip, String dataDir) {
    static final String DIRECTORY = "/etc/matriarch-virtual-ip/";

    private static final Pattern ADDRESS = Pattern.compile("Description=Virtual IP address (\\S+)");

    private static final String UNIT =
            """
            # Written by "matriarchctl apply", which replaces this file.
            [Unit]
            Description=Virtual IP address %1$s of the PostgreSQL primary
            Wants=network-online.target
            After=network-online.target
            # At shutdown, the address stays until PostgreSQL has stopped.
            Before=matriarch.service
            StartLimitIntervalSec=0

            [Service]
            # With NoNewPrivileges, SELinux would run a script from /etc in a domain that may not start keepalived.
            ExecStart=/usr/bin/env bash /etc/matriarch-virtual-ip/run %2$s
            SyslogIdentifier=matriarch-virtual-ip
            # keepalived needs a second to exit on SIGTERM, and may hang.
            KillSignal=SIGKILL
            SuccessExitStatus=SIGKILL
            ExecStopPost=-/bin/sh -c 'ip address flush to %2$s'
            # The script turns the watchdog on.
            NotifyAccess=all
            WatchdogSignal=SIGKILL
            RuntimeDirectory=matriarch-virtual-ip
            Restart=always
            RestartSec=0.5
            TimeoutStopSec=2
            OOMScoreAdjust=-900
            Nice=-10
            CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW CAP_SETUID CAP_SETGID
            NoNewPrivileges=yes

            [Install]
            WantedBy=multi-user.target
            """;

    private static final String CONFIG =
            """
            # Written by "matriarchctl apply", which replaces this file.
            global_defs {
                # The group follows from the address, so no other keepalived gets these advertisements.
                %s
                max_auto_priority -1
                # Without this, keepalived first resolves the host's own name, and waits for DNS.
                router_id matriarch
            }

            vrrp_instance matriarch {
                # The service fills in the name.
                interface INTERFACE
                version 3
                virtual_router_id %d
                # A new primary waits three intervals for the address. It does not take it from another primary.
                state BACKUP
                nopreempt
                priority 254
                advert_int 0.05
                # Corrects the ARP caches after a network partition, or after a frozen host has continued.
                garp_master_refresh 2
                virtual_ipaddress {
                    %s
                }
            }
            """;

    /** The address of the service that has this unit. */
    public static Optional<String> addressIn(String unit) {
        return ADDRESS.matcher(unit).results().map(found -> found.group(1)).findFirst();
    }

    /** The contents by their absolute paths. */
    public Map<String, String> files() {
        // With the longest prefix, the address is never the source of an outgoing connection.
        String address = ip.host() + (ip.isIpv6() ? "/128" : "/32");
        byte[] bytes = ip.address().getAddress();
        String group =
                ip.isIpv6()
                        ? "vrrp_mcast_group6 ff12::112:%02x%02x:%02x%02x"
                                .formatted(bytes[12], bytes[13], bytes[14], bytes[15])
                        : "vrrp_mcast_group4 239.112.%d.%d"
                                .formatted(bytes[2] & 0xff, bytes[3] & 0xff);
        int routerId = 1 + Math.floorMod(Arrays.hashCode(bytes), 255);
        return Map.of(
                "/etc/systemd/system/matriarch-virtual-ip.service",
                UNIT.formatted(ip.host(), address),
                DIRECTORY + "keepalived.conf",
                CONFIG.formatted(group, routerId, address),
                DIRECTORY + "run",
                Scripts.read(KeepalivedService.class, "virtual-ip-service.sh"),
                DIRECTORY + "data_dir",
                dataDir + "\n");
    }
}
