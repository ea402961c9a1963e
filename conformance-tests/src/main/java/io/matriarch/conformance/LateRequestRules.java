package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.matriarch.conformance.report.NotKept;
import io.matriarch.spi.Entry;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Version;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** D2, O4 and W9: whichever request of a call is late or loses its reply, it does no harm. */
interface LateRequestRules extends Rules {
    @Test
    @SlowRule
    default void D2_aReleaseThatARenewalOvertookDoesNotEndTheLease() {
        LateRequest.forEachPosition(
                bench(),
                late -> {
                    Client holder = late.sender();
                    if (!late.holdBack(Call.release(holder, holder.take()))) {
                        return false;
                    }
                    late.allowOvertaking();
                    Ending renewal = Call.renew(holder).untilAnswered(bench());
                    return renewal.applied() && survives(Leases.of(renewal), late);
                });
    }

    @Test
    @SlowRule
    default void D2_aLateAcquireDoesNotReplaceAnotherHolder() {
        LateRequest.forEachPosition(
                bench(),
                late -> late.holdBack(Call.acquire(late.sender())) && nextHolderSurvives(late));
    }

    @Test
    @SlowRule
    default void D2_aLateRenewalDoesNotReplaceTheNextHolder() {
        LateRequest.forEachPosition(
                bench(),
                late -> {
                    late.sender().take();
                    return late.holdBack(Call.renew(late.sender())) && nextHolderSurvives(late);
                });
    }

    @Test
    @SlowRule
    default void D2_aLateReleaseDoesNotRemoveTheNextHolder() {
        LateRequest.forEachPosition(
                bench(),
                late ->
                        late.holdBack(Call.release(late.sender(), late.sender().take()))
                                && nextHolderSurvives(late));
    }

    @Test
    @SlowRule
    default void D2_aLateGuardedWriteDoesNotReplaceANewerOne() {
        LateRequest.forEachPosition(
                bench(),
                late -> {
                    if (!late.holdBack(guardedWrite(late))) {
                        return false;
                    }
                    late.other().put(EntryKind.CONFIG, "newer");
                    late.deliver();
                    assertThat(config(late))
                            .as("the entry after the late request")
                            .isEqualTo("newer");
                    return true;
                });
    }

    @Test
    @SlowRule
    default void O4_aGuardedWriteIsReportedCorrectlyWhicheverReplyIsLost() {
        LateRequest.forEachPosition(
                bench(),
                late -> {
                    AtomicBoolean applied = new AtomicBoolean();
                    Ending ending =
                            late.loseReply(
                                    guardedWrite(late),
                                    () -> applied.set(config(late).equals("late")));
                    if (applied.get() && (ending.refused() || ending.notApplied())) {
                        fail(
                                "the DCS applied the request, so expected applied or OutcomeUnknown, but %s",
                                ending);
                    }
                    return applied.get();
                });
    }

    @Test
    @SlowRule
    default void W9_anUnconditionalWriteIntoABlackHoleDoesNotReplaceANewerEntry() {
        Link link = bench().link();
        Client sender = bench().member("a", link);
        Client other = bench().member("b");
        sender.put(EntryKind.CONFIG, "first");
        sender.read();
        link.blackHole();
        Ending write = unconditionalWrite(sender).by(bench().shortly());
        assertNewEntrySurvives(
                other,
                () -> {
                    link.heal();
                    RealTime.pass(bench().timing().shortTimeout());
                });
        bench().evidence().add("writes without a reply", write.noAnswer() ? 1 : 0, 1);
    }

    @Test
    @SlowRule
    default void W9_aLateUnconditionalWriteDoesNotReplaceANewerEntry() {
        assertNewEntrySurvives(LateRequestRules::unconditionalWrite);
    }

    @Test
    @SlowRule
    default void W9_aLateUnconditionalDeletionDoesNotRemoveANewerEntry() {
        assertNewEntrySurvives(sender -> Call.delete(sender, EntryKind.CONFIG, Guard.any()));
    }

    private static Call unconditionalWrite(Client sender) {
        return Call.write(sender, EntryKind.CONFIG, "late", Guard.any());
    }

    private void assertNewEntrySurvives(Function<Client, Call> call) {
        LateRequest.forEachPosition(
                bench(),
                late -> {
                    late.sender().put(EntryKind.CONFIG, "first");
                    late.sender().read();
                    if (!late.holdBack(call.apply(late.sender()))) {
                        return false;
                    }
                    assertNewEntrySurvives(late.other(), late::deliver);
                    return true;
                });
    }

    /** Some DCSs count the writes of an entry from zero when it is created again. */
    private static void assertNewEntrySurvives(Client other, Runnable deliverLateRequest) {
        Client.applied(other.delete(EntryKind.CONFIG, Guard.any()));
        other.put(EntryKind.CONFIG, "newer");
        deliverLateRequest.run();
        if (!other.read(EntryKind.CONFIG).map(Entry::text).equals(Optional.of("newer"))) {
            throw new NotKept(
                    "the rule is a SHOULD: a request that arrived after its deadline changed a"
                            + " newer entry");
        }
    }

    private static Call guardedWrite(LateRequest late) {
        Version version = late.sender().put(EntryKind.CONFIG, "first");
        return Call.write(late.sender(), EntryKind.CONFIG, "late", Guard.version(version));
    }

    private static String config(LateRequest late) {
        return late.other().read(EntryKind.CONFIG).orElseThrow().text();
    }

    private boolean nextHolderSurvives(LateRequest late) {
        // That the lease expires in time is rule L13.
        return RealTime.await(
                        Leases.bound(late.sender(), bench()),
                        () -> late.other().acquire().isApplied())
                && survives(late.other().prolong(), late);
    }

    /** Returns false if the lease had expired anyway. */
    private static boolean survives(Lease lease, LateRequest late) {
        late.deliver();
        Optional<String> leader = late.other().leader();
        boolean valid = System.nanoTime() - lease.validUntil() < 0;
        if (valid && !leader.equals(Optional.of(lease.member()))) {
            throw new LeaseViolation(
                    "the leader after the late request of a is %s, although %s has a valid lease",
                    leader.orElse("no member"), lease.member());
        }
        return valid;
    }
}
