package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.HealthProbe;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests to a leader whose PostgreSQL hangs. */
class HungLeaderSwitchoverTest {
    private Api api;

    @BeforeEach
    void open() throws Exception {
        api = new Api().threeMembers();
        api.member.health = new Health(List.of(HealthProbe.WAL_DISK), true, true);
        api.member.onWake = () -> api.promote("pg2").put("failover", "{}");
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void aSwitchoverIsRefusedWithTheCauseAndTheRemedy() {
        assertThat(api.call("POST", "/switchover", "{\"leader\": \"pg1\", \"candidate\": \"pg2\"}"))
                .startsWith("412 switchover is not possible")
                .contains(HealthProbe.WAL_DISK.symptom())
                .endsWith("run: matriarchctl failover demo --candidate NAME");
        assertThat(api.store.read().failoverVersion()).isEmpty();
    }

    @Test
    void aFailoverIsAccepted() {
        assertThat(api.call("POST", "/failover", "{\"candidate\": \"pg2\"}"))
                .isEqualTo("200 Successfully failed over to \"pg2\"");
    }
}
