package io.matriarch.daemon.http;

import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.PlugIns;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.load.ConfigLoader;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.HandoverWal;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.WalSource;
import io.matriarch.engine.rest.WalTransfer;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/** Makes a {@link WalTransfer} whose segments contain {@link #bytes}. */
final class Transfers {
    static final String PASSWORD = "password: replication";

    private static final String YAML =
            """
            scope: demo
            name: pg1
            etcd3: {host: '127.0.0.1:2379'}
            restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}
            postgresql:
              listen: 127.0.0.1:5432
              data_dir: /unused
              authentication:
                replication: {username: replicator, %s}
              parameters: {%s}
            """;

    static final PostgresConfig CONFIG = config(PASSWORD, "");
    static final RestClient CLIENT = client("secret");

    private Transfers() {}

    static Member member(String name, String url) {
        return Member.answeringAt(name, Optional.of(url));
    }

    static RestClient client(String password) {
        Optional<String> none = Optional.empty();
        return RestClient.ofMember(
                new CtlConfig(
                        false,
                        none,
                        none,
                        none,
                        none,
                        Optional.of("admin"),
                        Optional.of(password)));
    }

    static WalTransfer of(String scope, String member, PostgresConfig config, RestClient client) {
        return new WalTransfer(scope, member, () -> config, () -> client, new RandomWal());
    }

    static PostgresConfig config(String replication, String parameters) {
        Map<String, String> environment =
                ConfigLoader.inline(YAML.formatted(replication, parameters));
        return ConfigLoader.check(Optional.empty(), environment, PlugIns.NONE)
                .config()
                .orElseThrow()
                .postgresql()
                .orElseThrow();
    }

    static byte[] bytes(long offset, int length) {
        byte[] bytes = new byte[length];
        new Random(offset).nextBytes(bytes);
        return bytes;
    }

    private static final class RandomWal implements HandoverWal {
        @Override
        public byte[] read(WalPosition end, String segment, long offset, int length) {
            if (offset + length > end.end().bytes()) {
                throw new IllegalArgumentException("beyond the end");
            }
            return bytes(offset, length);
        }

        @Override
        public void fetchFrom(
                Function<PostgresAction.FetchOfferedWal, Optional<WalSource>> sources) {
            throw new UnsupportedOperationException();
        }
    }
}
