package io.matriarch.dcs.raft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClockBacklogTest {
    private final AtomicLong now = new AtomicLong();
    private final ClockBacklog backlog = new ClockBacklog(now::incrementAndGet);

    @Test
    void theFirstBatchAfterAnOutageIsAdmittedBesideReads() {
        now.addAndGet(Duration.ofSeconds(8).toNanos());

        for (Command command : backlog.batch(1)) {
            assertThat(append("client", new Command.Read(""))).isTrue();
            assertThat(append(ClockBacklog.PROCESS, command)).as("%s", command).isTrue();
        }
    }

    private boolean append(String process, Command command) {
        return backlog.admit(backlog.withBacklog(new Request(process, 0, 0, command)));
    }
}
