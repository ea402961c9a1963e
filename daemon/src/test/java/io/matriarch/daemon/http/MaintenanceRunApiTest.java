package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MaintenanceRunApiTest {
    private static final String CONFIG =
            """
            {"ttl": 30, "maintenance_run": {"procedure": "rolling restart", "data": {"internal": 1},
             "steps": [{"id": "a", "title": "restart pg2", "done": false}]}}
            """;

    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api().threeMembers().put("config", CONFIG).seen();
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void theClusterDocumentShowsTheProgress() {
        assertThat(api.call("GET", "/cluster"))
                .contains("rolling restart has stopped at step 1 of 1 (restart pg2)")
                .doesNotContain("internal");
    }

    @Test
    void aReplacedConfigurationKeepsTheRun() {
        api.call("PUT", "/config", "{\"ttl\": 40}");
        assertThat(api.seen().call("GET", "/config")).contains("\"ttl\": 40", "rolling restart");
    }

    @Test
    void aPatchNeitherChangesNorCreatesARun() {
        api.call("PATCH", "/config", "{\"maintenance_run\": null}");
        assertThat(api.seen().call("GET", "/config")).contains("rolling restart");

        api.put("config", "{\"ttl\": 40}").seen().call("PATCH", "/config", CONFIG);
        assertThat(api.seen().call("GET", "/config")).doesNotContain("rolling restart");
    }

    @Test
    void aConfigurationThatIsOnlyStoredDoesNotCountAsApplied() {
        assertThat(api.call("GET", "/config?applied=true")).startsWith("503");
    }
}
