package io.matriarch.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.conformance.Opening;
import io.matriarch.servers.Ensemble;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** ZooKeeper responds, but rejects a request because of a hard quota or an overload. */
@Tag("long")
@Tag("real")
class ZooKeeperRejectionTest {
    private static final String LEADER = "/service/batman/leader";
    private static final Optional<Value> LARGE = Optional.of(Value.of("x".repeat(2_000)));

    private final Logger logger = (Logger) LoggerFactory.getLogger(LeaderRecord.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Ensemble ensemble;
    private Operator operator;
    private Turnstile turnstile;
    private Dcs dcs;
    private Lease lease;

    @BeforeEach
    void start() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        ensemble = Ensemble.start(1, "enforceQuota=true", "maxSessionTimeout=60000");
        operator = Operator.at(ensemble.hosts());
        turnstile = Turnstile.before(ensemble.address(0));
        dcs = Opened.member(Map.of("hosts", turnstile.host()), "a", Duration.ofMinutes(1), h -> {});
        lease = dcs.acquire(Snapshot.empty(0), Opening.within(30)).applied().orElseThrow();
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        if (ensemble != null) {
            dcs.close();
            turnstile.close();
            ensemble.close();
        }
    }

    /** -1 means no limit. */
    private void setQuota(long znodes, long bytes) {
        StatsTrack limits = new StatsTrack();
        limits.setCountHardLimit(znodes);
        limits.setByteHardLimit(bytes);
        operator.put(Quotas.limitPath("/service"), limits.toString());
        operator.put(Quotas.statPath("/service"), new StatsTrack().toString());
    }

    private List<String> warnings() {
        return log.list.stream()
                .filter(event -> event.getLevel() == Level.WARN)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void aRejectedReleaseFailsWithTheReason() {
        setQuota(1, -1);

        assertThatThrownBy(() -> dcs.release(lease, LARGE, Opening.within(5)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("quota exceeded");
    }

    @Test
    void aRejectedDirectoryIsReportedWithTheReason() {
        setQuota(1, -1);

        assertThatThrownBy(() -> dcs.touch(Opening.replica("a", "{}"), Opening.within(5)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("quota exceeded");
    }

    @Test
    void aRejectedStatusIsLoggedAndTheRenewalIsApplied() {
        setQuota(-1, 1_000);
        LeaderUpdate update = new LeaderUpdate(LARGE, Optional.of(Value.of("{}")));

        assertThat(dcs.renew(Snapshot.empty(0), update, Opening.within(30)).isApplied()).isTrue();

        // Responses arrive in order, so the writes have ended after these reads.
        dcs.read(Opening.SCOPE, Opening.within(30));
        dcs.read(Opening.SCOPE, Opening.within(30));
        assertThat(warnings()).singleElement().asString().contains("/status", "quota exceeded");
        assertThat(operator.get("/service/batman/failsafe")).contains("{}");
    }

    @Test
    void aRejectedStatusIsLoggedAndTheReleaseIsApplied() {
        setQuota(-1, 1_000);

        assertThat(dcs.release(lease, LARGE, Opening.within(30)).isApplied()).isTrue();

        assertThat(warnings()).singleElement().asString().contains("/status", "quota exceeded");
        assertThat(operator.get(LEADER)).isEmpty();
    }

    @Test
    void aThrottledReadDoesNotCountAsAMissingLeaderKey() {
        turnstile.throttleRead(ZooDefs.OpCode.getData, LEADER);

        assertThat(dcs.release(lease, Optional.empty(), Opening.within(30)).isApplied()).isTrue();

        assertThat(operator.get(LEADER)).isEmpty();
    }
}
