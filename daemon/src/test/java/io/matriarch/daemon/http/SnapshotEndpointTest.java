package io.matriarch.daemon.http;

import static io.matriarch.daemon.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryGate;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.Json;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the command-line tool asks a member instead of the store. */
class SnapshotEndpointTest {
    private Api api;

    @BeforeEach
    void open() throws IOException {
        api = new Api().threeMembers();
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void isReadFromTheStoreAfterTheQuestion() {
        api.put("leader", "pg2");
        // The endpoint waits for the DCS for only one second, which a stalled machine can miss.
        SnapshotDocument answer = eventually().until(this::ask, SnapshotDocument::fresh);
        assertThat(answer.path()).isEqualTo("/service/demo");
        assertThat(answer.snapshot().leader()).contains("pg2");
        assertThat(answer.snapshot().members()).containsOnlyKeys("pg1", "pg2", "pg3");
    }

    @Test
    void isWhatTheMemberRemembersWhileTheStoreIsSilent() {
        api.put("leader", "pg2");
        api.memory.setAllGates(MemoryGate.State.SILENT);
        api.budget = Duration.ofHours(1);
        SnapshotDocument answer = ask();
        assertThat(answer.fresh()).isFalse();
        assertThat(answer.snapshot().leader()).contains("pg1");
    }

    private SnapshotDocument ask() {
        String answer = api.call("GET", "/snapshot");
        assertThat(answer).startsWith("200 ");
        return DocumentCodec.read(SnapshotDocument.class, Json.object(answer.substring(4)))
                .orElseThrow();
    }
}
