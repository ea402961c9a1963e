package io.matriarch.dcs.raft;

import io.matriarch.spi.Ticker;
import io.matriarch.spi.net.KnownHosts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Admits only members and this host to a Raft port without credentials.
 *
 * <p>A member can connect from an address that it does not publish, and this voter may have missed
 * a membership change. So it asks the other voters about an address that it does not know. A voter
 * confirms an address that it knows, and a request that carries its own random token. A voter of an
 * older release can confirm nothing, and serves every client anyway, so no client is refused while
 * such a voter responds, nor in the {@link UpgradePeriod} after that.
 */
final class MemberAccess implements ServerInterceptor {
    static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("matriarch-token", Metadata.ASCII_STRING_MARSHALLER);

    private static final String YES = "yes";
    private static final Duration LOOKUP = Duration.ofSeconds(1);
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private final RaftSettings settings;
    private final Wire wire;
    private final MemberHosts members;
    private final Predicate<InetAddress> isThisHost;
    private final UpgradePeriod upgrade;
    private final MemberSources sources;
    private final String token = UUID.randomUUID().toString();
    private final AddressCheck check = new AddressCheck(this::isMember, Ticker.system());

    /** The configured and the current voters, and the members that are admitted as voters. */
    private volatile List<Address> voters;

    MemberAccess(
            RaftSettings settings,
            Wire wire,
            MemberHosts members,
            Predicate<InetAddress> isThisHost,
            UpgradePeriod upgrade) {
        this.settings = settings;
        this.wire = wire;
        this.members = members;
        this.isThisHost = isThisHost;
        this.voters = settings.members();
        this.upgrade = upgrade;
        this.sources = new MemberSources(wire, () -> voters, this::isKnown);
        wire.sendToken(token);
    }

    /** Call it before the server starts. */
    void prepare(boolean hasData) {
        if (hasData && !members.isSaved()) {
            upgrade.begin();
        } else {
            members.save();
        }
    }

    /** Reads the addresses in this voter's copy of the Raft state. */
    void update(RaftServer.Division member) {
        RatisMachine machine = RatisMachine.of(member);
        voters =
                Stream.of(
                                settings.members().stream(),
                                member.getRaftConf().getAllPeers().stream().map(Group::address),
                                Membership.admittedIn(machine))
                        .flatMap(addresses -> addresses)
                        .distinct()
                        .toList();
        members.update(machine.memberKeys());
        if (!upgrade.isRunning()) {
            // Not earlier: without the file, a restart begins the period again.
            members.save();
        } else if (member.getInfo().getLeaderId() == null) {
            upgrade.extend();
        } else {
            otherVoters().forEach(this::extendUpgradeIfOld);
        }
    }

    private void extendUpgradeIfOld(Address voter) {
        wire.admin()
                .control(voter, ControlService.CONFIRM, "", CONFIRMATION)
                .whenComplete(
                        (response, failure) -> {
                            if (failure != null && isOldRelease(failure)) {
                                upgrade.extend();
                            }
                        });
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        InetAddress source =
                ((InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        .getAddress();
        String method = call.getMethodDescriptor().getFullMethodName();
        Optional<String> sent = Optional.ofNullable(headers.get(TOKEN));
        if (method.equals(ControlService.IDENTIFY.getFullMethodName())) {
            // Always served: a lost host must learn of a recovery, or it could revive its group.
            sent.ifPresent(any -> check.prepare(source, sent));
            return next.startCall(call, headers);
        }
        if (method.equals(ControlService.CONFIRM.getFullMethodName())) {
            return next.startCall(call, headers);
        }
        if (upgrade.isRunning() || check.admits(source, sent)) {
            return sources.watch(source, next.startCall(call, headers));
        }
        call.close(
                Status.PERMISSION_DENIED.withDescription(AddressCheck.refusal(source)),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * The response to {@link ControlService#CONFIRM}, which any client may send.
     *
     * @param request an IP address, a space, and a token or nothing
     */
    String confirm(String request) {
        String[] fields = request.split(" ", 2);
        if (upgrade.isRunning() || fields.length == 2 && fields[1].equals(token)) {
            return YES;
        }
        try {
            return isKnown(InetAddress.ofLiteral(fields[0])).join() ? YES : "";
        } catch (IllegalArgumentException e) {
            return "invalid IP address";
        }
    }

    private CompletableFuture<Boolean> isMember(InetAddress source, Optional<String> sent) {
        return isKnown(source)
                .thenComposeAsync(
                        known ->
                                known
                                        ? CompletableFuture.completedFuture(true)
                                        : isConfirmed(source, sent));
    }

    /** The names of former members may no longer exist, so they are looked up last. */
    private CompletableFuture<Boolean> isKnown(InetAddress source) {
        if (isThisHost.test(source) || settings.allowlist().contains(source)) {
            return CompletableFuture.completedFuture(true);
        }
        List<String> hosts = new ArrayList<>(settings.allowlist().hosts());
        voters.forEach(voter -> hosts.add(voter.host()));
        return isAmong(hosts, source)
                .thenCompose(
                        known ->
                                known
                                        ? CompletableFuture.completedFuture(true)
                                        : isAmong(members.all(), source));
    }

    private static CompletableFuture<Boolean> isAmong(List<String> hosts, InetAddress source) {
        return KnownHosts.contain(hosts, source)
                .completeOnTimeout(false, LOOKUP.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Boolean> isConfirmed(InetAddress source, Optional<String> sent) {
        // The zone of a link-local address has no meaning on another host.
        String request = source.getHostAddress().replaceFirst("%.*", "") + " " + sent.orElse("");
        return KnownHosts.any(otherVoters().map(voter -> ask(voter, request)).toList());
    }

    private Stream<Address> otherVoters() {
        return voters.stream().filter(voter -> !settings.self().equals(Optional.of(voter)));
    }

    private CompletableFuture<Boolean> ask(Address voter, String request) {
        return wire.admin()
                .control(voter, ControlService.CONFIRM, request, CONFIRMATION)
                .handle(
                        (response, failure) ->
                                failure == null ? response.equals(YES) : isOldRelease(failure));
    }

    private static boolean isOldRelease(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
    }
}
