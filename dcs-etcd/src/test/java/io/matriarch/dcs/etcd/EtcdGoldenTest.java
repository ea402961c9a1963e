package io.matriarch.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Opening;
import io.matriarch.peer.GoldenKeys;
import io.matriarch.servers.EtcdCluster;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
class EtcdGoldenTest extends GoldenKeys {
    private static final Pattern LEASE = Pattern.compile("lease (\\w+) granted");
    private static final Pattern VALUE = Pattern.compile("\"[Vv]alue\":\\s*\"([^\"]*)\"");

    private static EtcdCluster etcd;

    @BeforeAll
    static void start() {
        etcd = EtcdCluster.start(1);
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @Override
    protected Dcs open(String name) {
        return Opened.patientMember(Map.of("hosts", etcd.hosts()), name);
    }

    @Override
    protected String stored(String path) {
        String json = etcd.ctl("get", path, "--write-out=json");
        assertThat(json).contains("\"kvs\"");
        // An empty value is left out.
        Matcher value = VALUE.matcher(json);
        byte[] bytes = Base64.getDecoder().decode(value.find() ? value.group(1) : "");
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    protected void peerWrites(String path, String text) {
        etcd.put(path, text);
    }

    /** The peer's process ended, and a process of the same name takes its place. */
    @Test
    void recordsOfThePeerAreTakenOver() throws IOException {
        Matcher granted = LEASE.matcher(etcd.ctl("lease", "grant", "300"));
        assertThat(granted.find()).isTrue();
        String lease = granted.group(1);
        bound("leader", NAME, lease);
        bound("members/" + NAME, golden("member-primary"), lease);
        Dcs member = member();
        Snapshot seen = member.read(Opening.SCOPE, Opening.within(60));
        assertThat(seen.entry(EntryKind.LEADER).orElseThrow().session()).contains(lease);
        try (Dcs other = open("pg-1")) {
            assertThat(other.acquire(seen, Opening.within(60)).isApplied()).isFalse();
            assertThat(other.renew(seen, LeaderUpdate.NONE, Opening.within(60)).isApplied())
                    .isFalse();
        }
        assertThat(member.renew(seen, LeaderUpdate.NONE, Opening.within(60)).isApplied()).isTrue();
        member.touch(Opening.replica(NAME, golden("member-primary")), Opening.within(60));
        // What was bound to the old lease would go with it.
        etcd.ctl("lease", "revoke", lease);
        assertHolds("leader", NAME);
        assertHolds("members/" + NAME, golden("member-primary"));
        Snapshot after = member.read(Opening.SCOPE, Opening.within(60));
        assertThat(after.entry(EntryKind.LEADER).orElseThrow().session())
                .isPresent()
                .isEqualTo(after.members().get(NAME).session());
    }

    private static void bound(String key, String text, String lease) {
        etcd.ctl("put", "/service/batman/" + key, text, "--lease=" + lease);
    }
}
