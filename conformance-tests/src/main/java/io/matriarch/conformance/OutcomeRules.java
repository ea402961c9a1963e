package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.StoreControl.Ability;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Section;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** O: every call ends as applied, refused or no answer, and tells the truth about it. */
interface OutcomeRules extends Rules {
    /** Fails for a plug-in that lets exceptions of its client library through. */
    @Test
    @SlowRule
    default void O1_everyCallEndsInAnOutcomeOrADcsException() {
        assertWithoutTheStore(Ending::known, "an outcome that the contract allows");
    }

    /** An ending that the contract does not know is not about this rule, but about O1. */
    @Test
    @SlowRule
    default void O2_anUnreachableStoreNeverRefuses() {
        assertWithoutTheStore(ending -> ending.noAnswer() || !ending.known(), "no answer");
    }

    private void assertWithoutTheStore(Predicate<Ending> right, String what) {
        Severable way = new Severable(bench());
        Client holder = way.member("a");
        Lease lease = holder.take();
        Client other = way.member("b");
        other.read();
        way.sever();
        for (Client client : List.of(holder, other)) {
            for (Call call : Call.all(client, lease)) {
                assertThat(call.by(bench().shortly())).matches(right, what);
            }
        }
    }

    @Test
    @SlowRule
    default void O3_withoutAQuorumNothingIsAppliedAndNothingIsProven() {
        Client holder = bench().member("a");
        Lease lease = holder.take();
        bench().loseQuorum();
        for (Call call : Call.changes(holder, lease)) {
            assertThat(call.by(bench().shortly())).matches(Ending::noAnswer, "no answer");
        }
    }

    /**
     * Fails for a plug-in that repeats a write, sees its own first one, and reports a lost race.
     */
    @Test
    @SlowRule
    default void O4_aGuardedWriteWhoseReplyWasLostIsNotReportedAsRefused() {
        Link link = bench().link();
        Client direct = bench().reader();
        Version before = direct.put(EntryKind.CONFIG, "0");
        Client client = bench().member("a", link);
        client.read();
        link.dropReplies();
        // The link heals while the call still has time to repeat its request.
        Ending ending =
                Call.write(client, EntryKind.CONFIG, "1", Guard.version(before))
                        .during(
                                bench().soon(),
                                () -> {
                                    RealTime.pass(bench().timing().shortTimeout());
                                    link.heal();
                                });
        assertThat(ending).matches(end -> end.applied() || end.noAnswer(), "not refused");
        // After an unknown outcome, the entry may have either text.
        if (ending.applied() || ending.notApplied()) {
            assertThat(direct.read(EntryKind.CONFIG).orElseThrow().text())
                    .as("the entry after %s", ending)
                    .isEqualTo(ending.applied() ? "1" : "0");
        }
    }

    /** Fails for a plug-in, or a client library, that repeats a write behind the caller's back. */
    @Test
    @SlowRule
    default void O4_aWriteWhoseReplyWasLostIsNotAppliedTwice() {
        Link link = bench().link();
        Client direct = bench().reader();
        direct.put(EntryKind.CONFIG, "0");
        Client client = bench().member("a", link);
        client.read();
        link.dropReplies();
        AtomicBoolean arrived = new AtomicBoolean();
        Ending ending =
                Call.write(client, EntryKind.CONFIG, "1", Guard.any())
                        .during(
                                bench().soon(),
                                () -> {
                                    arrived.set(arrives(direct, "1"));
                                    direct.put(EntryKind.CONFIG, "2");
                                    // Another client can see the write before its reply has reached
                                    // the link.
                                    RealTime.pass(bench().timing().shortTimeout().dividedBy(2));
                                    link.heal();
                                });
        assertThat(ending).matches(end -> !end.refused(), "not refused, because it has no guard");
        if (!arrived.get()) {
            // The client needs the reply to an earlier request before it writes.
            LateRequest.forEachPosition(bench(), this::isNotAppliedTwice);
            return;
        }
        assertNotOverwritten(direct);
    }

    /** Returns whether the lost reply was that of the write. */
    private boolean isNotAppliedTwice(LateRequest late) {
        late.sender().put(EntryKind.CONFIG, "0");
        AtomicBoolean arrived = new AtomicBoolean();
        late.loseReply(
                Call.write(late.sender(), EntryKind.CONFIG, "1", Guard.any()),
                () -> {
                    arrived.set(
                            late.other().read(EntryKind.CONFIG).orElseThrow().text().equals("1"));
                    late.other().put(EntryKind.CONFIG, "2");
                });
        if (arrived.get()) {
            assertNotOverwritten(late.other());
        }
        return arrived.get();
    }

    private void assertNotOverwritten(Client reader) {
        RealTime.pass(bench().timing().shortTimeout());
        assertThat(reader.read(EntryKind.CONFIG).orElseThrow().text())
                .as("the entry after a newer write")
                .isEqualTo("2");
    }

    /**
     * Its own attempt was refused, but that was lost on the way; what it finds is what it wanted.
     */
    @Test
    @SlowRule
    default void O4_aGuardedDeletionThatSomebodyElseMadeIsNotClaimed() {
        Link link = bench().link();
        Client direct = bench().reader();
        Version before = direct.put(EntryKind.CONFIG, "0");
        Client client = bench().member("a", link);
        client.read();
        Expect.applied(
                "the first deletion", direct.delete(EntryKind.CONFIG, Guard.version(before)));
        link.dropReplies();
        Ending ending =
                Call.delete(client, EntryKind.CONFIG, Guard.version(before))
                        .during(
                                bench().soon(),
                                () -> {
                                    // Nothing tells that a request which changes nothing has
                                    // arrived.
                                    RealTime.pass(bench().timing().shortTimeout());
                                    link.heal();
                                });
        assertThat(ending)
                .matches(
                        end -> !end.applied(),
                        "not reported as applied, because another client has deleted the entry");
    }

    private boolean arrives(Client reader, String text) {
        return RealTime.await(
                bench().timing().timeout(),
                () -> reader.read(EntryKind.CONFIG).orElseThrow().text().equals(text));
    }

    @Test
    default void O5_repeatingAcquireAndRenewAfterALostReplyIsHarmless() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        client.read();
        Client other = bench().member("b");
        link.dropReplies();
        Call.acquire(client).by(bench().shortly());
        link.heal();
        client.acquire();
        client.prolong();
        link.dropReplies();
        Call.renew(client).by(bench().shortly());
        link.heal();
        client.prolong();
        assertThat(other.leader()).contains("a");
    }

    @Test
    default void O5_repeatingTouchAfterALostReplyIsHarmless() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        client.read();
        link.dropReplies();
        Call.touch(client, "{}").by(bench().shortly());
        link.heal();
        Expect.applied("the repeated touch", client.touch("{}"));
        assertThat(client.read().members().get("a").text()).isEqualTo("{}");
    }

    @Test
    @SlowRule
    default void O5_repeatingReleaseAfterALostReplyDoesNotHarmTheNextHolder() {
        Link link = bench().link();
        Client client = bench().member("a", link);
        Lease lease = client.take();
        Client next = bench().member("b");
        link.dropReplies();
        Call.release(client, lease).by(bench().shortly());
        // A release that reads first gets no further: then the record ends with the lease. Where
        // each attempt to connect is a sign of life, that is a ttl after the client gave it up.
        Duration patience = bench().timing().timeout().plus(bench().timing().ttl().multipliedBy(3));
        Leases.awaitExpiry(next, patience);
        link.heal();
        // On a broken connection, the repeated release would never reach the DCS.
        Call.read(client).untilAnswered(bench());
        next.take();
        Ending repeated = Call.release(client, lease).by(bench().soon());
        assertThat(next.leader()).contains("b");
        bench().evidence()
                .add("repeated releases answered", repeated.answer().isPresent() ? 1 : 0, 1);
    }

    @Test
    default void O6_unusableCredentialsAreAMisconfiguration() {
        Section bad = bench().require(Ability.BAD_CREDENTIALS).badCredentials();
        assertThatThrownBy(() -> bench().reader(bad).read())
                .isInstanceOf(DcsException.Misconfigured.class);
    }
}
