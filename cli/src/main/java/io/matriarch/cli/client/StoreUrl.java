package io.matriarch.cli.client;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.spi.Section;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The value of {@code --dcs-url}. It stands for the whole section of the file, so user names and
 * certificates of the file's section do not apply.
 *
 * @param section what a backend is opened with
 * @param namespace the path of the URL, if it has one
 */
public record StoreUrl(Section section, Optional<String> namespace) {
    private static final int NO_PORT = 0;

    /** Backends whose section takes a list of servers. */
    private static final List<String> OF_HOSTS = List.of("zookeeper", "exhibitor");

    private static final List<String> OF_ONE_HOST = List.of("etcd", "etcd3", "consul");
    private static final Map<Integer, String> BY_PORT =
            Map.of(2181, "zookeeper", 8181, "exhibitor", 8500, "consul");
    private static final Map<String, Integer> PORTS =
            Map.of(
                    "etcd",
                    2379,
                    "etcd3",
                    2379,
                    "consul",
                    8500,
                    "zookeeper",
                    2181,
                    "exhibitor",
                    8181);

    /**
     * @throws CtlError if the URL names no known store
     */
    public static StoreUrl parse(String text) {
        int end = text.indexOf("://");
        String rest = text.substring(end < 0 ? 0 : end + 3).split("[?#]", 2)[0];
        int slash = rest.indexOf('/');
        HostPort place = place(slash < 0 ? rest : rest.substring(0, slash), text);
        String scheme =
                end < 0
                        ? BY_PORT.getOrDefault(place.port(), "etcd3")
                        : text.substring(0, end).toLowerCase(Locale.ROOT);
        if (!PORTS.containsKey(scheme)) {
            throw new CtlError("Unknown dcs scheme: " + scheme);
        }
        int port = place.port() == NO_PORT ? PORTS.get(scheme) : place.port();
        String path = slash < 0 ? "" : rest.substring(slash).replaceAll("^/+|/+$", "");
        return new StoreUrl(
                new Section(scheme, address(scheme, new HostPort(place.hosts(), port))),
                Optional.of(path).filter(given -> !given.isEmpty()).map(given -> "/" + given));
    }

    /** Without a host it is this machine. */
    private static HostPort place(String authority, String shown) {
        String place = authority.substring(authority.lastIndexOf('@') + 1);
        try {
            return HostPort.parse(
                    place.isEmpty() || place.startsWith(":") ? "localhost" + place : place,
                    NO_PORT);
        } catch (IllegalArgumentException e) {
            throw new CtlError("Invalid DCS URL \"" + shown + "\"", e);
        }
    }

    private static Map<String, Object> address(String scheme, HostPort place) {
        if (OF_ONE_HOST.contains(scheme)) {
            return Map.of("host", place.toString());
        }
        return OF_HOSTS.get(0).equals(scheme)
                ? Map.of("hosts", List.of(place.toString()))
                : Map.of("hosts", List.of(place.host()), "port", place.port());
    }
}
