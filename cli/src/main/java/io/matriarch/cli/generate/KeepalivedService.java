package io.matriarch.cli.generate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files of the service {@code matriarch-virtual-ip} on one host. They name no other member and
 * no interface, so they stay right when those change.
 *
 * @param dataDir of the host's PostgreSQL
 */
public record KeepalivedService(VirtualIp ip, String dataDir) {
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

    /** The address of the service that has these files. */
    public static Optional<String> addressIn(String files) {
        return ADDRESS.matcher(files).results().map(found -> found.group(1)).findFirst();
    }

    /** The texts of the systemd unit, {@code keepalived.conf}, {@code run} and {@code data_dir}. */
    public List<String> files() {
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
        return List.of(
                UNIT.formatted(ip.host(), address),
                CONFIG.formatted(group, routerId, address),
                script(),
                dataDir + "\n");
    }

    private static String script() {
        try (InputStream text =
                KeepalivedService.class.getResourceAsStream("virtual-ip-service.sh")) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("could not read the built-in script", e);
        }
    }
}
