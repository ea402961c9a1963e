package io.matriarch.dcs.raft;

import io.matriarch.dcs.raft.machine.Command;
import io.matriarch.dcs.raft.machine.Reply;
import io.matriarch.dcs.raft.machine.RequestCodec;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells all voters when a member connects from an address that it does not publish, as through NAT.
 * Only the voter that receives the member's requests sees that address. It writes a short-lived
 * member key with the address, which each voter copies to its {@link MemberHosts}. Thread-safe.
 */
final class MemberSources {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSources.class);

    /** The path of a cluster begins with a slash, so this is none. */
    private static final String RECORDS = "raft-sources";

    private static final Duration LIFETIME = Duration.ofMinutes(1);
    private static final Duration WRITE = Duration.ofSeconds(10);

    private final Wire wire;
    private final Supplier<List<Address>> voters;
    private final Function<InetAddress, CompletableFuture<Boolean>> isKnown;

    /** The addresses that are known, or are being written. */
    private final Set<InetAddress> handled = ConcurrentHashMap.newKeySet();

    MemberSources(
            Wire wire,
            Supplier<List<Address>> voters,
            Function<InetAddress, CompletableFuture<Boolean>> isKnown) {
        this.wire = wire;
        this.voters = voters;
        this.isKnown = isKnown;
    }

    /** Watches an admitted call for the write of a member key. */
    <Q> ServerCall.Listener<Q> watch(InetAddress source, ServerCall.Listener<Q> call) {
        if (handled.contains(source)) {
            return call;
        }
        return new SimpleForwardingServerCallListener<>(call) {
            @Override
            public void onMessage(Q message) {
                Optional<Command.Touch> touch = memberKeyIn(message);
                if (touch.isPresent() && handled.add(source)) {
                    Thread.startVirtualThread(() -> record(touch.get(), source));
                }
                super.onMessage(message);
            }
        };
    }

    private static Optional<Command.Touch> memberKeyIn(Object message) {
        if (!(message instanceof RaftClientRequestProto request) || !request.hasWrite()) {
            return Optional.empty();
        }
        try {
            byte[] entry = request.getMessage().getContent().toByteArray();
            return RequestCodec.decode(entry).command() instanceof Command.Touch touch
                            && !touch.path().startsWith(RECORDS)
                    ? Optional.of(touch)
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            // The state machine rejects it, and tells the client.
            return Optional.empty();
        }
    }

    private void record(Command.Touch seen, InetAddress source) {
        if (isKnown.apply(source).join()) {
            return;
        }
        String address = source.getHostAddress().replaceFirst("%.*", "");
        String host = address.contains(":") ? "[" + address + "]" : address;
        Command key =
                new Command.Touch(
                        RECORDS + seen.path(),
                        seen.member() + "@" + address,
                        LIFETIME.toNanos(),
                        "{\"api_url\":\"tcp://" + host + "\"}");
        try {
            Reply reply =
                    new Submission(wire, voters.get(), Ticker.system())
                            .write(key, "record " + address, Deadline.after(Ticker.system(), WRITE))
                            .reply();
            if (!(reply instanceof Reply.Refused)) {
                LOG.info("recorded that member {} connects from {}", seen.member(), address);
                return;
            }
        } catch (DcsException e) {
            LOG.debug("could not record the address of member {}", seen.member(), e);
        }
        // The member's next write repeats it.
        handled.remove(source);
    }
}
