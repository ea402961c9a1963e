package io.matriarch.dcs.raft;

import io.matriarch.spi.ErrorText;
import io.matriarch.spi.net.HostResolver;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/**
 * Resolves host names for gRPC through {@link HostResolver}. gRPC's own resolver closes a working
 * connection when a lookup fails. This one replaces it in the whole class loader, because Ratis has
 * no setting for the resolver of its channels.
 */
final class GrpcResolver extends NameResolverProvider {
    private static final String SCHEME = "dns";

    /** gRPC's own resolver has 5. */
    private static final int PRIORITY = 6;

    private static final GrpcResolver INSTANCE = new GrpcResolver();

    private GrpcResolver() {}

    /** Call this before a channel is built. Further calls change nothing. */
    static void install() {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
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
                return StatusOr.fromValue(
                        HostResolver.system().addresses(host).stream()
                                .map(address -> new InetSocketAddress(address, port))
                                .map(EquivalentAddressGroup::new)
                                .toList());
            } catch (UnknownHostException e) {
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
