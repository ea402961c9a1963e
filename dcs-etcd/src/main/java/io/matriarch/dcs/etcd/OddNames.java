package io.matriarch.dcs.etcd;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/**
 * Looks up host names that gRPC's own resolver refuses because they are none to a URL, such as
 * {@code db_one}; the name service knows them all the same.
 */
final class OddNames extends NameResolverProvider {
    private static final String SCHEME = "host";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new OddNames());
    }

    private OddNames() {}

    /** What a channel is made for. */
    static String target(Endpoint endpoint) {
        return SCHEME + ":///" + endpoint.host() + ":" + endpoint.port();
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Never the one for targets without a scheme. */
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

    /** Of one channel, which calls from its own context only. */
    private static final class Lookup extends NameResolver {
        private final String place;
        private final Args channel;
        private Listener2 listener;
        private boolean asking;

        Lookup(String place, Args channel) {
            this.place = place;
            this.channel = channel;
        }

        @Override
        public String getServiceAuthority() {
            return place;
        }

        @Override
        public void start(Listener2 to) {
            listener = to;
            refresh();
        }

        @Override
        public void refresh() {
            if (!asking) {
                asking = true;
                channel.getOffloadExecutor().execute(this::ask);
            }
        }

        private void ask() {
            StatusOr<List<EquivalentAddressGroup>> found = addresses();
            channel.getSynchronizationContext()
                    .execute(
                            () -> {
                                asking = false;
                                listener.onResult2(
                                        ResolutionResult.newBuilder()
                                                .setAddressesOrError(found)
                                                .build());
                            });
        }

        private StatusOr<List<EquivalentAddressGroup>> addresses() {
            int colon = place.lastIndexOf(':');
            int port = Integer.parseInt(place.substring(colon + 1));
            try {
                return StatusOr.fromValue(
                        Arrays.stream(InetAddress.getAllByName(place.substring(0, colon)))
                                .map(address -> new InetSocketAddress(address, port))
                                .map(EquivalentAddressGroup::new)
                                .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(
                        Status.UNAVAILABLE
                                .withDescription("could not resolve host name " + place)
                                .withCause(e));
            }
        }

        @Override
        public void shutdown() {
            // An answer that is still to come finds a channel that does not listen any more.
        }
    }
}
