package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.Link;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every response is late, but early enough for the deadline of its call. */
@Tag("long")
class KubernetesSlowResponseTest {
    private static final Duration DELAY = Duration.ofSeconds(2);

    private ApiCluster cluster;
    private Link link;
    private Dcs dcs;

    @BeforeEach
    void start() {
        cluster = ApiCluster.start();
        TenantProvider provider = new TenantProvider(cluster, false);
        link = Link.through(provider, provider.section(cluster.address(0))).orElseThrow();
        dcs =
                Opening.open(
                        provider,
                        link.section(),
                        Optional.of("a"),
                        Opening.settings(Duration.ofMinutes(3)),
                        hint -> {});
        dcs.read(Opening.SCOPE, Opening.within(60));
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
            link.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void guardedWritesSucceed() {
        Optional<Value> empty = Optional.of(Value.of("{}"));
        Outcome<Version> created =
                dcs.write(EntryKind.SYNC, empty, Guard.absent(), Opening.within(60));
        Guard guard = Guard.version(created.applied().orElseThrow());
        link.delayReplies(DELAY);
        for (int i = 0; i < 3; i++) {
            Optional<Value> value = Optional.of(Value.of("{\"n\": " + i + "}"));
            Optional<Version> written =
                    dcs.write(EntryKind.SYNC, value, guard, Opening.within(3.5)).applied();
            assertThat(written).isPresent();
            guard = Guard.version(written.get());
        }
    }
}
