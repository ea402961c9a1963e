package io.matriarch.daemon.wiring;

import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.codec.ClusterStore;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.postgres.upgrade.UpgradeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;

/** The requests to other members that only a major upgrade makes. */
final class UpgradeConnections extends ClusterConnections implements UpgradeCluster {
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

    UpgradeConnections(MemberControl member, ClusterStore store, Supplier<RestClient> client) {
        super("/upgrade", member, store, client);
    }

    @Override
    public void checkAccess(String name) throws IOException {
        request(name, Map.of("step", "status"), StepDocuments.Ignored.class, REQUEST_LIMIT);
    }

    @Override
    public byte[] download(String name, String upgradeId, long offset) throws IOException {
        Map<String, Object> body = Map.of("step", "read", "id", upgradeId, "offset", offset);
        String data = request(name, body, StepDocuments.PackagePart.class, REQUEST_LIMIT).data();
        return Base64.getDecoder().decode(data);
    }
}
