package io.matriarch.engine.client;

import io.matriarch.engine.config.value.HostPort;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;

/**
 * Where a REST API is. The JDK's HTTP client refuses host names that the name service knows very
 * well, such as {@code db_one}: those are looked up here and called by their address.
 */
record ApiAddress(String scheme, HostPort place) {
    /**
     * @throws URISyntaxException if nobody can ever be asked there
     */
    static ApiAddress of(String url) throws URISyntaxException {
        int end = Math.max(0, url.indexOf("://"));
        String scheme = url.substring(0, end).toLowerCase(java.util.Locale.ROOT);
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new URISyntaxException(url, "the URL must begin with http:// or https://");
        }
        try {
            HostPort place = HostPort.ofUrl(url, scheme.equals("http") ? 80 : 443);
            if (place.host().equals("*")) {
                throw new URISyntaxException(url, "cannot connect to a wildcard address");
            }
            place.asciiHost();
            return new ApiAddress(scheme, place);
        } catch (IllegalArgumentException e) {
            URISyntaxException wrong = new URISyntaxException(url, "invalid host or port");
            wrong.initCause(e);
            throw wrong;
        }
    }

    /** Whether the client takes the name as it is. */
    boolean isPlain() {
        return uri(place.asciiHost(), "/").getHost() != null;
    }

    /** With the name as the host. */
    URI named(String path) {
        return uri(place.asciiHost(), path);
    }

    /** With this address as the host. */
    URI at(InetAddress address, String path) {
        return uri(address.getHostAddress(), path);
    }

    private URI uri(String host, String path) {
        String literal = host.contains(":") ? "[" + host + "]" : host;
        return URI.create(scheme + "://" + literal + ":" + place.port() + path);
    }

    @Override
    public String toString() {
        return scheme + "://" + place;
    }
}
