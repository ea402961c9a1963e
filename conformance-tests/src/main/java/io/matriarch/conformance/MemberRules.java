package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Outcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** M: the record of each member. */
interface MemberRules extends Rules {
    @Test
    default void M1_touchCreatesAndUpdatesTheOwnRecord() {
        Client a = bench().member("a");
        Client b = bench().member("b");
        assertThat(a.touch("{\"n\":1}")).isInstanceOf(Outcome.Applied.class);
        assertThat(b.touch("{\"n\":2}")).isInstanceOf(Outcome.Applied.class);
        assertThat(b.read().members()).containsOnlyKeys("a", "b");
        assertThat(b.seen().members().get("a").text()).isEqualTo("{\"n\":1}");
        assertThat(a.touch("{\"n\":3}")).isInstanceOf(Outcome.Applied.class);
        assertThat(b.read().members()).containsOnlyKeys("a", "b");
        assertThat(b.seen().members().get("a").text()).isEqualTo("{\"n\":3}");
        assertThat(b.seen().members().get("b").text()).isEqualTo("{\"n\":2}");
        assertThat(b.seen().members().get("a").kind()).isEqualTo(EntryKind.MEMBER);
    }

    @Test
    default void M1_theRecordIsBoundToTheSessionOfTheLease() {
        Client a = bench().member("a");
        a.take();
        a.touch("{}");
        Entry leader = a.read(EntryKind.LEADER).orElseThrow();
        Entry member = a.seen().members().get("a");
        assumeTrue(leader.session().isPresent(), "not tested: the DCS does not expose sessions");
        assertThat(member.session())
                .as("the session of the member key, compared with that of the leader key")
                .isEqualTo(leader.session());
    }

    /** After a restart of the daemon, the key of the previous process is still there. */
    @Test
    default void M1_aNewProcessTakesOverTheMemberKey() {
        Client previous = bench().member("a");
        previous.touch("{\"n\":1}");
        previous.close();
        Client next = bench().member("a");
        next.read();

        assertThat(next.touch("{\"n\":2}"))
                .as("the touch of the new process")
                .isInstanceOf(Outcome.Applied.class);

        assertThat(Optional.ofNullable(next.read().members().get("a")).map(Entry::text))
                .as("the member key")
                .contains("{\"n\":2}");
    }

    @Test
    @SlowRule
    default void M2_bothRecordsVanishAfterTheProcessEnded() {
        Client a = bench().member("a");
        a.take();
        a.touch("{}");
        a.close();
        assertBothVanish(a);
    }

    /** Whoever is cut off first says no farewell that the store hears. */
    @Test
    @SlowRule
    default void M2_bothRecordsVanishAfterTheProcessEndedUnheard() {
        Link link = bench().link();
        Client a = bench().member("a", link);
        a.take();
        a.touch("{}");
        link.blackHole();
        a.close();
        assertBothVanish(a);
    }

    private void assertBothVanish(Client a) {
        Client reader = bench().reader();
        boolean gone =
                RealTime.await(
                        Leases.bound(a, bench()),
                        () ->
                                reader.read().members().isEmpty()
                                        && reader.seen().leader().isEmpty());
        if (!gone && bench().memberRecordsStay()) {
            assertThat(reader.seen().leader()).as("the leader key").isEmpty();
            throw new NotKept(
                    "declared: a member key may outlive its process, and it did; the leader key"
                            + " expired in time");
        }
        if (!gone) {
            fail(
                    "expected that both keys are removed within the expiry bound of %d ms, but the leader is %s and the members are %s",
                    Leases.bound(a, bench()).toMillis(),
                    reader.seen().leader().orElse("missing"),
                    reader.seen().members().keySet());
        }
    }

    @Test
    @SlowRule
    default void M2_aTouchedRecordOutlivesItsTtl() {
        Client a = bench().member("a");
        Client reader = bench().reader();
        a.touch("{}");
        long end = System.nanoTime() + Leases.bound(a, bench()).toNanos();
        while (System.nanoTime() - end < 0) {
            RealTime.pass(a.dcs().traits().effectiveTtl().dividedBy(4));
            // Before the touch, which would create an expired key again.
            assertThat(reader.read().members()).containsOnlyKeys("a");
            a.touch("{}");
        }
    }

    @Test
    default void M3_anUnchangedRecordIsNotWrittenAgain() {
        Client a = bench().member("a");
        a.touch("{}");
        Entry before = a.read().members().get("a");
        a.touch("{}");
        if (!before.equals(a.read().members().get("a"))) {
            throw new NotKept("the rule is a SHOULD: the unchanged member key was written again");
        }
    }
}
