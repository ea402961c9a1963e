package io.matriarch.cli.generate;

import io.matriarch.cli.client.RoutedMember;
import io.matriarch.cli.terminal.CtlError;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of keepalived on the host of one member: an address that is where the primary
 * is.
 *
 * @param cluster its name
 * @param here the member of this host
 * @param others all other members
 * @param address in the notation of {@code ip}: with the bits of its network behind a slash
 * @param device the network interface that gets it
 */
public record KeepalivedFile(
        String cluster,
        RoutedMember here,
        List<RoutedMember> others,
        String address,
        String device) {
    private static final Pattern NUMBERS =
            Pattern.compile("\\d+(\\.\\d+){3}|[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

    private static final Pattern BITS = Pattern.compile("/\\d{1,3}");

    private static final Pattern DEVICE = Pattern.compile("[^\\s/\"'{}#!]{1,15}");

    private static final String TEXT =
            """
            # keepalived on the host of member %s: %s is where the primary of the PostgreSQL cluster %s is.
            # Each member's host has a file of its own. Made by "matriarchctl generate keepalived --member NAME --address ADDRESS";
            # make them anew when members come, go or move.

            global_defs {
                enable_script_security
                script_user nobody
            }

            # Whoever leads says so here; a member that says nothing for two seconds loses the address.
            vrrp_script primary {
                script "/usr/bin/curl --silent --fail --insecure --globoff --max-time 1 --output /dev/null %s"
                interval 1
                timeout 2
                fall 2
                rise 1
            }

            vrrp_instance matriarch {
                state BACKUP
                interface %s
                version 3
                # The same number on all hosts of the cluster, and another one for every other address in this network.
                virtual_router_id 51
                # No host is better than another: the primary's is the only one that is fit.
                priority 100
                advert_int 0.3
            %s    virtual_ipaddress {
                    %s
                }
                track_script {
                    primary
                }
            }
            """;

    private static final String UNICAST =
            """
                # Many networks carry no multicast, so the hosts are named.
                unicast_src_ip %s
                unicast_peer {
            %s    }
            """;

    public KeepalivedFile {
        String numbers = address.split("/", 2)[0];
        String bits = address.substring(numbers.length());
        if (!NUMBERS.matcher(numbers).matches()
                || !(bits.isEmpty() || BITS.matcher(bits).matches())) {
            throw new CtlError(
                    "--address takes an address and the bits of its network, as 192.168.1.100/24,"
                            + " not "
                            + Comments.word(address));
        }
        if (!DEVICE.matcher(device).matches()) {
            throw new CtlError("There can be no network interface " + Comments.word(device));
        }
    }

    public String text() {
        return TEXT.formatted(
                Comments.word(here.name()),
                address,
                Comments.word(cluster),
                here.primaryCheck(),
                device,
                peers(),
                address);
    }

    /** Nothing for hosts that have only names here: keepalived wants numbers, else multicast. */
    private String peers() {
        boolean numbers =
                Stream.concat(Stream.of(here), others.stream())
                        .map(member -> member.postgres().host())
                        .allMatch(
                                host ->
                                        NUMBERS.matcher(host).matches()
                                                && host.contains(":") == address.contains(":"));
        if (!numbers || others.isEmpty()) {
            return "";
        }
        return UNICAST.formatted(
                here.postgres().host(),
                others.stream()
                        .map(member -> "        " + member.postgres().host() + "\n")
                        .collect(Collectors.joining()));
    }
}
