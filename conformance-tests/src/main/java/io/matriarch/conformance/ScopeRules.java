package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Value;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** W7 and W8: entries stay until they are deleted, and a purge deletes them all. */
interface ScopeRules extends Rules {
    /** The kinds that are not bound to a session. */
    Set<EntryKind> DURABLE =
            Set.copyOf(EnumSet.complementOf(EnumSet.of(EntryKind.LEADER, EntryKind.MEMBER)));

    @Test
    @SlowRule
    default void W7_entriesOutliveTheSessionOfTheirWriter() {
        Client writer = bench().member("a");
        Client reader = bench().reader();
        writer.take();
        DURABLE.forEach(kind -> writer.put(kind, "{}"));
        Optional<Value> status = Optional.of(Value.of("{\"optime\":1}"));
        writer.renew(new LeaderUpdate(status, Optional.of(Value.of("{\"a\":\"1\"}"))));
        writer.close();
        // That the lease expires in time is rule L13.
        boolean expired =
                RealTime.await(Leases.bound(writer, bench()), () -> reader.leader().isEmpty());
        RealTime.pass(bench().timing().shortTimeout());
        assertThat(reader.read().entries().keySet())
                .as("entries after the writer's session has expired")
                .containsAll(DURABLE);
        bench().evidence().add("expired sessions", expired ? 1 : 0, 1);
    }

    /** {@code matriarchctl remove} purges with a read-only instance. */
    @Test
    default void W8_aPurgeDeletesEveryEntry() {
        Client member = bench().memberWithLongTtl("a");
        Client operator = bench().reader();
        member.take();
        boolean touched = member.dcs().touch(member.entry("{}"), bench().soon()).isApplied();
        DURABLE.forEach(kind -> member.put(kind, "{}"));

        for (int n = 1; n <= 2; n++) {
            assertThat(operator.dcs().purge(bench().soon()))
                    .as("purge number %d", n)
                    .isInstanceOf(Outcome.Applied.class);
            assertThat(operator.read().entries()).as("entries after the purge").isEmpty();
        }
        if (touched && !bench().memberRecordsStay()) {
            assertThat(operator.seen().members()).as("member keys after the purge").isEmpty();
        }
    }
}
