package io.matriarch.dcs.etcd;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/**
 * Resolves host names for gRPC through {@link HostResolver}. gRPC's own resolver closes a working
 * connection when a lookup fails, and rejects names such as {@code db_one}.
 */
final class GrpcResolver extends NameResolverProvider {
    private static final String SCHEME = "host";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new GrpcResolver());
    }

    private GrpcResolver() {}

    /** The target of a channel to an endpoint with a host name. */
    static String target(Endpoint endpoint) {
        return SCHEME + ":///" + endpoint.host() + ":" + endpoint.port();
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** The lowest, so that this resolver is not the default. */
    @Override
    protected int priority() {
        return 0;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args channel) {
        return SCHEME.equals(target.getScheme())
                ? new Lookup(target.getPath().substring(1), channel)
                : null;
    }

    /** The resolver of one channel, which calls it only from its synchronization context. */
    private static final class Lookup extends NameResolver {
        private final String authority;
        private final Args channel;
        private Listener2 listener;
        private boolean resolving;

        Lookup(String authority, Args channel) {
            this.authority = authority;
            this.channel = channel;
        }

        @Override
        public String getServiceAuthority() {
            return authority;
        }

        @Override
        public void start(Listener2 to) {
            listener = to;
            refresh();
        }

        @Override
        public void refresh() {
            if (!resolving) {
                resolving = true;
                channel.getOffloadExecutor().execute(this::resolve);
            }
        }

        private void resolve() {
            ResolutionResult result =
                    ResolutionResult.newBuilder().setAddressesOrError(addresses()).build();
            channel.getSynchronizationContext()
                    .execute(
                            () -> {
                                resolving = false;
                                listener.onResult2(result);
                            });
        }

        private StatusOr<List<EquivalentAddressGroup>> addresses() {
            int colon = authority.lastIndexOf(':');
            String host = authority.substring(0, colon);
            int port = Integer.parseInt(authority.substring(colon + 1));
            try {
                SocketAddress proxy =
                        channel.getProxyDetector()
                                .proxyFor(InetSocketAddress.createUnresolved(host, port));
                if (proxy != null) {
                    return StatusOr.fromValue(List.of(new EquivalentAddressGroup(proxy)));
                }
                return StatusOr.fromValue(
                        HostResolver.system().addresses(host).stream()
                                .map(address -> new InetSocketAddress(address, port))
                                .map(EquivalentAddressGroup::new)
                                .toList());
            } catch (IOException e) {
                return StatusOr.fromStatus(
                        Status.UNAVAILABLE.withDescription(ErrorText.of(e)).withCause(e));
            }
        }

        @Override
        public void shutdown() {
            // The channel ignores a result that arrives after this.
        }
    }
}
