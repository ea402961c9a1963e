package io.matriarch.postgres.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.tls.LoopbackCertificates;
import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.sql.Addresses;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("long")
class RouteProbeTest {
    @TempDir Path base;

    @Test
    void thePasswordGoesOnlyToAServerOfTheClustersOrThePoolersCa() throws Exception {
        LoopbackCertificates files =
                new LoopbackCertificates(Files.createDirectory(base.resolve("tls")));
        try (Node node = new Node(base, "a")) {
            Files.setOwner(files.serverKey(), Files.getOwner(base));
            Files.setPosixFilePermissions(
                    files.serverKey(), PosixFilePermissions.fromString("rw-------"));
            node.parameters.put("ssl", "on");
            node.parameters.put("ssl_cert_file", files.server().toString());
            node.parameters.put("ssl_key_file", files.serverKey().toString());
            node.reopen();
            node.mustRun(new PostgresAction.Bootstrap());

            Map<String, String> own = verifying(files.authority());
            Map<String, String> other = verifying(files.otherAuthority());
            assertThat(problem(node.config(), own, Map.of())).isEmpty();
            assertThat(problem(node.config(), other, Map.of()).orElseThrow()).contains("PKIX path");
            assertThat(problem(node.config(), other, own)).isEmpty();
        }
    }

    private static Map<String, String> verifying(Path ca) {
        return Map.of("sslmode", "verify-full", "sslrootcert", ca.toString());
    }

    private static Optional<String> problem(
            PostgresConfig config, Map<String, String> ofMembers, Map<String, String> ofPooler)
            throws ReflectiveOperationException {
        HostPort route = new HostPort(List.of("127.0.0.1"), config.listen().port());
        Map<String, String> login = new HashMap<>(Addresses.authentication(config.superuser()));
        login.putAll(ofPooler);
        Duration timeout = Duration.ofSeconds(5);
        PoolersConfig poolers =
                new PoolersConfig(List.of(route), login, "marker", false, timeout, timeout);
        return new RouteProbe(poolers, withReplication(config, new Credentials(ofMembers)))
                .problem(new Marker(false, false, Optional.of(route), "postgres"));
    }

    private static PostgresConfig withReplication(PostgresConfig config, Credentials role)
            throws ReflectiveOperationException {
        RecordComponent[] components = PostgresConfig.class.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            boolean replaced = components[i].getName().equals("replication");
            values[i] = replaced ? role : components[i].getAccessor().invoke(config);
        }
        return PostgresConfig.class.getConstructor(types).newInstance(values);
    }
}
