package io.matriarch.dcs.library;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Section;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a setting that lists servers as {@code HOST:PORT}, in a YAML list or separated by commas.
 * An IPv6 address is in brackets, as in {@code [::1]:7000}.
 */
public final class Hosts {
    private static final Pattern ADDRESS =
            Pattern.compile("(?:\\[([\\p{XDigit}:.]+(?:%[\\w.-]+)?)]|([\\w.-]+)):([0-9]{1,5})");

    private Hosts() {}

    /**
     * Parses the setting. Names are not resolved, because an address may change later.
     *
     * @param section the plug-in's section
     * @param key the name of the setting, such as {@code hosts}
     * @return at least one unresolved address, in the order of the setting
     * @throws DcsException.Misconfigured if the setting is missing, or an address is invalid
     */
    public static List<InetSocketAddress> parse(Section section, String key) {
        String setting = section.name() + "." + key;
        List<String> hosts = section.list(key);
        if (hosts.isEmpty()) {
            throw new DcsException.Misconfigured(
                    setting + " is missing or empty; list the servers as HOST:PORT");
        }
        return hosts.stream().map(host -> address(setting, host)).toList();
    }

    private static InetSocketAddress address(String setting, String text) {
        Matcher parts = ADDRESS.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
        if (port < 1 || port > 65535) {
            // A URL may contain a password.
            String shown = text.replaceFirst("(?s).*@", "...@");
            throw new DcsException.Misconfigured(
                    "%s: \"%s\" is not an address; write HOST:PORT or [IPV6]:PORT, with a port from 1 to 65535"
                            .formatted(setting, shown));
        }
        String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
        return InetSocketAddress.createUnresolved(host, port);
    }

    /**
     * Formats an address for a URL or a message.
     *
     * @param address resolved or not
     * @return {@code HOST:PORT}, with an IPv6 address in brackets
     */
    public static String format(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /**
     * Replaces each server by its proxy, for {@link io.matriarch.spi.DcsProvider#rerouted}.
     *
     * @param section the plug-in's section
     * @param key the name of the setting
     * @param proxy returns the address to use instead of a server's resolved address
     * @return the section with the new addresses, and all other settings unchanged
     * @throws DcsException.Misconfigured as {@link #parse} does
     */
    public static Section rerouted(
            Section section, String key, UnaryOperator<InetSocketAddress> proxy) {
        List<String> proxies =
                parse(section, key).stream()
                        .map(host -> new InetSocketAddress(host.getHostString(), host.getPort()))
                        .map(proxy)
                        .map(Hosts::format)
                        .toList();
        return section.with(key, proxies);
    }
}
