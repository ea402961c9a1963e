package io.matriarch.dcs.etcd;

import io.matriarch.backend.HostAddresses;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.net.HostResolver;
import java.net.IDN;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One address on which etcd serves clients. */
record Endpoint(boolean tls, String host, int port) {
    static final int DEFAULT_PORT = 2379;

    private static final Pattern PLACE =
            Pattern.compile("([\\p{L}\\p{M}\\p{N}._-]+)(?::(\\d{1,5}))?");

    /** {@code host}, {@code host:port}, {@code [v6]:port} or a URL, as an operator writes them. */
    static Endpoint parse(String text, boolean tls, int defaultPort) {
        String url =
                text.contains("://")
                        ? text
                        : (tls ? "https://" : "http://") + HostAddresses.normalized(text);
        try {
            return of(URI.create(url), defaultPort);
        } catch (IllegalArgumentException e) {
            throw new DcsException.Misconfigured(
                    "'"
                            + withoutUser(text)
                            + "' is not a valid etcd address; use host:port or"
                            + " http(s)://host:port",
                    e);
        }
    }

    static Endpoint of(URI uri, int defaultPort) {
        String scheme = Optional.ofNullable(uri.getScheme()).orElse("");
        if (!(scheme.equals("http") || scheme.equals("https"))) {
            throw new IllegalArgumentException("no http or https URL");
        }
        boolean tls = scheme.equals("https");
        if (uri.getHost() != null) {
            return new Endpoint(
                    tls, uri.getHost(), uri.getPort() < 0 ? defaultPort : uri.getPort());
        }
        // With an underscore, say, the name is no host to a URI, but it may be one to DNS.
        String authority = Optional.ofNullable(uri.getAuthority()).orElse("");
        Matcher place = PLACE.matcher(authority.substring(authority.lastIndexOf('@') + 1));
        if (!place.matches()) {
            throw new IllegalArgumentException("no host");
        }
        return new Endpoint(
                tls,
                IDN.toASCII(place.group(1), IDN.ALLOW_UNASSIGNED),
                place.group(2) == null ? defaultPort : Integer.parseInt(place.group(2)));
    }

    private static String withoutUser(String text) {
        return text.substring(text.lastIndexOf('@') + 1);
    }

    /** The name that the gRPC resolver takes; resolved anew with each connection. */
    String target() {
        return HostResolver.isAddress(host)
                ? HostAddresses.grpcTarget(host + ":" + port)
                : GrpcResolver.target(this);
    }

    /** Whether libraries that take URLs take this name. */
    boolean isPlain() {
        return URI.create(url()).getHost() != null;
    }

    /** For the JDK's HTTP client. Waits for the name service if the name is an odd one. */
    URI http(String path) throws UnknownHostException {
        if (isPlain()) {
            return URI.create(url() + path);
        }
        String address = HostResolver.system().addresses(host).get(0).getHostAddress();
        String literal = HostAddresses.bracketed(address);
        return URI.create(new Endpoint(tls, literal, port).url() + path);
    }

    String url() {
        return (tls ? "https://" : "http://") + host + ":" + port;
    }

    @Override
    public String toString() {
        return url();
    }
}
