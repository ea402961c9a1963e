package io.matriarch.hostfaults;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.matriarch.backend.KeyStores;
import io.matriarch.spi.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Security;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.TimeDuration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.LoggerFactory;

/**
 * A program that moves the leadership of embedded Raft, for which {@code matriarchctl} has no
 * command. It uses the client of Ratis, so that it works with every release.
 */
final class RaftLeaderTransfer {
    static final String DONE = "done";
    static final String WATCH = "watch";
    static final String END_WATCH = "end watch";

    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(
                    UUID.nameUUIDFromBytes("matriarch".getBytes(StandardCharsets.UTF_8)));
    private static final int PORT = 2222;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private RaftLeaderTransfer() {}

    /**
     * Takes the directory of a generated cluster, and reads host names from standard input. Prints
     * {@link #DONE} when a host leads and all voters have caught up, and otherwise the error.
     *
     * <p>The line {@link #WATCH} starts a {@link RaftLeaderWatch}, and {@link #END_WATCH} prints
     * its result.
     */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Security.setProperty("networkaddress.cache.ttl", "0");
        // By default, Logback would write to standard output.
        ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger("ROOT").setLevel(Level.OFF);
        Parameters tls = tls(Path.of(arguments[0]));
        Scanner requests = new Scanner(System.in, StandardCharsets.UTF_8);
        while (requests.hasNextLine()) {
            String request = requests.nextLine();
            String response = DONE;
            // New connections, because a fault may have broken the old ones.
            try (RaftClient client = connect(tls)) {
                if (request.equals(WATCH)) {
                    RaftLeaderWatch watch =
                            new RaftLeaderWatch(host -> leads(info(client, peer(host))));
                    System.out.println(DONE);
                    requests.nextLine();
                    response = watch.end().toString();
                } else {
                    transfer(client, peer(request));
                }
            } catch (IOException | StatusRuntimeException | ConditionTimeoutException e) {
                response = e.toString().replace('\n', ' ');
            }
            System.out.println(response);
        }
        // The threads of Ratis would keep the process alive.
        System.exit(0);
    }

    private static void transfer(RaftClient client, RaftPeer leader) throws IOException {
        if (!leads(info(client, leader))) {
            client.admin().transferLeadership(leader.getId(), TIMEOUT.toMillis());
        }
        long committed = Collections.max(commitIndexes(info(client, leader)));
        Awaitility.await("a leader whose followers have caught up")
                .atMost(TIMEOUT)
                .until(
                        () -> info(client, leader),
                        info -> leads(info) && hasCommittedEverywhere(info, committed));
    }

    private static GroupInfoReply info(RaftClient client, RaftPeer voter) throws IOException {
        return client.getGroupManagementApi(voter.getId()).info(GROUP);
    }

    private static boolean leads(GroupInfoReply info) {
        return info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER;
    }

    private static List<Long> commitIndexes(GroupInfoReply info) {
        return info.getCommitInfos().stream().map(voter -> voter.getCommitIndex()).toList();
    }

    private static boolean hasCommittedEverywhere(GroupInfoReply info, long index) {
        return commitIndexes(info).stream().filter(committed -> committed >= index).count()
                == FaultyHosts.NAMES.size();
    }

    private static RaftPeer peer(String host) {
        return RaftPeer.newBuilder().setId(host + "_" + PORT).setAddress(host + ":" + PORT).build();
    }

    private static Parameters tls(Path directory) throws IOException, GeneralSecurityException {
        Path pem = directory.resolve("matriarchctl.pem");
        GrpcTlsConfig tls =
                GrpcTlsConfig.newBuilder()
                        .setKeyManager(
                                KeyStores.identity(
                                        KeyStores.ofKey(Pem.key(pem), Pem.certificates(pem), "")))
                        .setTrustManager(
                                KeyStores.trust(Pem.certificates(directory.resolve("ca.crt"))))
                        .setMutualTls(true)
                        .setSslProvider(SslProvider.JDK)
                        .build();
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(parameters, tls);
        return parameters;
    }

    private static RaftClient connect(Parameters tls) {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        List<RaftPeer> voters = FaultyHosts.NAMES.stream().map(RaftLeaderTransfer::peer).toList();
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setParameters(tls)
                .setRaftGroup(RaftGroup.valueOf(GROUP, voters))
                .setRetryPolicy(
                        RetryPolicies.retryUpToMaximumCountWithFixedSleep(
                                5, TimeDuration.ONE_MILLISECOND.multiply(100)))
                .build();
    }
}
